/** Received requests, and patterns for them. Faults and the journal use both. */
@NullMarked
package dev.pinwheel.etcd.embedded.request;

import org.jspecify.annotations.NullMarked;
