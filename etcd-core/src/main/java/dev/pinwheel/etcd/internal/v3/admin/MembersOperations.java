package dev.pinwheel.etcd.internal.v3.admin;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.GrpcCalls.MessageReader;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.internal.v3.wire.ClusterMember;
import dev.pinwheel.etcd.internal.v3.wire.ClusterMessages;
import dev.pinwheel.etcd.internal.v3.wire.MaintenanceMessages;
import dev.pinwheel.etcd.internal.v3.wire.MalformedMessageException;
import dev.pinwheel.etcd.v3.admin.Members.Member;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/** Calls on the members of the cluster. Each is a value. */
final class MembersOperations {
    private MembersOperations() {}

    static ApiCall<List<Member>> list() {
        return list(CallKind.READ);
    }

    /** The members as one member knows them, which needs no leader. */
    static ApiCall<List<Member>> listLocally() {
        return list(CallKind.LOCAL_READ);
    }

    private static ApiCall<List<Member>> list(CallKind kind) {
        return GrpcCalls.of(
                V3Names.CLUSTER_MEMBER_LIST,
                ClusterMessages.memberList(!kind.isLocal()),
                kind,
                "list members",
                MembersOperations::members);
    }

    static ApiCall<String> leaderId() {
        return GrpcCalls.of(
                V3Names.MAINTENANCE_STATUS,
                MaintenanceMessages.empty(),
                CallKind.READ,
                "find the leader",
                message -> MaintenanceMessages.status(message).leaderId());
    }

    static ApiCall<Member> add(boolean isLearner, String... peerUrls) {
        List<String> urls = Arguments.peerUrls(peerUrls);
        return write(
                V3Names.CLUSTER_MEMBER_ADD,
                ClusterMessages.add(urls, isLearner),
                (isLearner ? "add learner " : "add member ") + urls,
                message -> member(ClusterMessages.added(message)));
    }

    static ApiCall<byte[]> promote(String id) {
        return change(
                V3Names.CLUSTER_MEMBER_PROMOTE, ClusterMessages.member(Arguments.memberId(id)), "promote member " + id);
    }

    static ApiCall<byte[]> update(String id, String... peerUrls) {
        List<String> urls = Arguments.peerUrls(peerUrls);
        return change(
                V3Names.CLUSTER_MEMBER_UPDATE,
                ClusterMessages.update(Arguments.memberId(id), urls),
                "update member " + id + " to " + urls);
    }

    static ApiCall<byte[]> remove(String id) {
        return change(
                V3Names.CLUSTER_MEMBER_REMOVE, ClusterMessages.member(Arguments.memberId(id)), "remove member " + id);
    }

    /** May be repeated: if the member is the leader already, nothing happens. */
    static ApiCall<byte[]> moveLeader(String id) {
        return GrpcCalls.of(
                V3Names.MAINTENANCE_MOVE_LEADER,
                ClusterMessages.member(Arguments.memberId(id)),
                CallKind.REPEATABLE_WRITE,
                "make member " + id + " the leader",
                message -> message);
    }

    private static ApiCall<byte[]> change(String method, byte[] message, String subject) {
        return write(method, message, subject, response -> response);
    }

    private static <T> ApiCall<T> write(String method, byte[] message, String subject, MessageReader<T> reader) {
        return GrpcCalls.of(method, message, CallKind.WRITE, subject, reader);
    }

    private static List<Member> members(byte[] message) throws MalformedMessageException {
        List<Member> members = new ArrayList<>();
        for (ClusterMember member : ClusterMessages.members(message)) {
            members.add(member(member));
        }
        return List.copyOf(members);
    }

    private static Member member(ClusterMember member) {
        return Member.of(
                member.id(), member.name(), uris(member.peerUrls()), uris(member.clientUrls()), member.isLearner());
    }

    private static List<URI> uris(List<String> urls) {
        return urls.stream().map(URI::create).toList();
    }
}
