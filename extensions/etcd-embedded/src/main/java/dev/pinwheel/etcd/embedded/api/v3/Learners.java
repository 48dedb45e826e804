package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.api.v3.status.EtcdError;
import dev.pinwheel.etcd.embedded.cluster.members.Member;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;

/** Restricts the requests that learners (non-voting members) serve. */
final class Learners {
    private Learners() {}

    static boolean isLearner(V3Member member) {
        return member.cluster()
                .members()
                .find(member.id())
                .filter(Member::isLearner)
                .isPresent();
    }

    /** Rejects the request if the member is a learner and learners do not support it. */
    static void check(V3Member member, String method, byte[] message) {
        if (isLearner(member) && !isSupported(method, message)) {
            throw EtcdError.exception(
                    member.isAtLeast(EtcdVersion.V3_6) ? GrpcStatus.FAILED_PRECONDITION : GrpcStatus.UNAVAILABLE,
                    "etcdserver: rpc not supported for learner");
        }
    }

    private static boolean isSupported(String method, byte[] message) {
        return switch (method) {
            case "etcdserverpb.Maintenance/Status", "etcdserverpb.Maintenance/Snapshot" -> true;
            case "etcdserverpb.KV/Range" ->
                KvRequests.range(new ProtoMessage(message)).isSerializable();
            default -> false;
        };
    }
}
