/** The certification suite for transports. To run it, extend {@code TransportTck} and {@code FailoverTck}. */
@NullMarked
package dev.pinwheel.etcd.tck;

import org.jspecify.annotations.NullMarked;
