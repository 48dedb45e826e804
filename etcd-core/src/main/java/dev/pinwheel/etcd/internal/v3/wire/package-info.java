/**
 * The wire format of the v3 API: encodes requests and decodes responses, without any I/O.
 *
 * <p>{@link dev.pinwheel.etcd.internal.v3.wire.ProtoReader} and {@link dev.pinwheel.etcd.internal.v3.wire.ProtoWriter}
 * implement protobuf. The {@code *Requests}, {@code *Responses} and {@code *Messages} classes implement etcd's
 * messages, with the field numbers from {@code rpc.proto}. Encoded requests include the gRPC length prefix. The
 * decoders expect a message without it, as returned by {@link dev.pinwheel.etcd.internal.v3.wire.GrpcMessageReader}, or
 * an offset that skips it.
 */
@NullMarked
package dev.pinwheel.etcd.internal.v3.wire;

import org.jspecify.annotations.NullMarked;
