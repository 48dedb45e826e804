/** HTTP/2 frames and HPACK, for both sides of a connection. */
@NullMarked
package dev.pinwheel.etcd.embedded.wire.http2;

import org.jspecify.annotations.NullMarked;
