/** Runs the TCK on this transport, and tests the workarounds that are specific to HttpClient. */
@NullMarked
package dev.pinwheel.etcd.transport.apache;

import org.jspecify.annotations.NullMarked;
