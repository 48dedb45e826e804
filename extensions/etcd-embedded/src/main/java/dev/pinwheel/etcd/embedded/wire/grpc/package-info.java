/** gRPC calls over HTTP/2. This layer treats messages as opaque bytes. */
@NullMarked
package dev.pinwheel.etcd.embedded.wire.grpc;

import org.jspecify.annotations.NullMarked;
