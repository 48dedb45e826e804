package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.state.v3.RequestError;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcCall;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter;

/** Pretends that a new watch needs revisions that have been compacted. */
final class CompactedWatch {
    /** Real watches of the stream have low ids. */
    private static final long WATCH_ID = 1L << 40;

    private CompactedWatch() {}

    static void answer(GrpcCall call, long compactRevision) {
        if (!call.method().equals("etcdserverpb.Watch/Watch")) {
            call.end(new GrpcStatus(RequestError.COMPACTED.grpcCode(), RequestError.COMPACTED.text()));
            return;
        }
        call.send(ProtoWriter.encode(
                message -> message.message(1, header -> {}).number(2, WATCH_ID).flag(3, true)));
        call.send(ProtoWriter.encode(message -> message.message(1, header -> {})
                .number(2, WATCH_ID)
                .flag(4, true)
                .number(5, compactRevision)));
    }
}
