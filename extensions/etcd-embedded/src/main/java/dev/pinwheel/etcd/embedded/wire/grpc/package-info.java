/** gRPC calls over HTTP/2, without their protobuf messages. */
@NullMarked
package dev.pinwheel.etcd.embedded.wire.grpc;

import org.jspecify.annotations.NullMarked;
