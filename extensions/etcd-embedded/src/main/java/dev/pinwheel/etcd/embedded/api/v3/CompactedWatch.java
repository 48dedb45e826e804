package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.RequestError;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcCall;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter;

/** Pretends that a new watch needs revisions that have been compacted. */
final class CompactedWatch {
    private static final String WATCH = "etcdserverpb.Watch/Watch";
    private static final Bytes NO_END = Bytes.utf8("\0");

    /** The watch ID to use if the request has none. It is large to avoid colliding with the IDs of real watches. */
    private static final long WATCH_ID = 1L << 40;

    private CompactedWatch() {}

    /**
     * Returns whether the fault can apply to a message. It skips watch messages that do not create a watch, such as
     * progress requests.
     */
    static boolean fits(GrpcCall call, byte[] request) {
        if (!call.method().equals(WATCH)) {
            return true;
        }
        ProtoMessage message = new ProtoMessage(request);
        ProtoMessage create = message.message(1);
        Bytes end = create.bytes(2);
        boolean isEmptyRange = !end.isEmpty() && !end.equals(NO_END) && end.equals(create.bytes(1));
        return message.has(1) && !isEmptyRange;
    }

    static void answer(GrpcCall call, V3Member member, byte[] request, long compactRevision) {
        if (!call.method().equals(WATCH)) {
            call.end(new GrpcStatus(RequestError.COMPACTED.grpcCode(), RequestError.COMPACTED.text()));
            return;
        }
        long chosen = new ProtoMessage(request).message(1).number(7);
        long id = chosen == 0 ? WATCH_ID : chosen;
        call.send(ProtoWriter.encode(
                message -> message.message(1, member.header()).number(2, id).flag(3, true)));
        call.send(ProtoWriter.encode(message ->
                message.message(1, member.header()).number(2, id).flag(4, true).number(5, compactRevision)));
    }
}
