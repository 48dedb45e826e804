/** Runs the TCK on this transport, and tests the workarounds that are specific to Jetty. */
@NullMarked
package dev.pinwheel.etcd.transport.jetty;

import org.jspecify.annotations.NullMarked;
