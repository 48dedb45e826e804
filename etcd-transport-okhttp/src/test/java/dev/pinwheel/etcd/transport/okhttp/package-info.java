/** Runs the TCK on this transport, and tests the workarounds that are specific to OkHttp. */
@NullMarked
package dev.pinwheel.etcd.transport.okhttp;

import org.jspecify.annotations.NullMarked;
