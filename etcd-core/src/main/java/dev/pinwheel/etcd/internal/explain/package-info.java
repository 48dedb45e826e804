/**
 * Builds the messages that explain connection failures to users: what went wrong, and how to fix it. Shared by all
 * transports, and independent of calls and sockets.
 */
@NullMarked
package dev.pinwheel.etcd.internal.explain;

import org.jspecify.annotations.NullMarked;
