package dev.pinwheel.etcd.internal.v3.admin;

import dev.pinwheel.etcd.internal.cluster.Cluster;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.failover.Endpoints;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.GrpcCalls.MessageReader;
import dev.pinwheel.etcd.internal.v3.MemberCalls;
import dev.pinwheel.etcd.v3.admin.Members.Member;
import java.net.URI;
import java.util.List;

/** Runs administrative calls that consist of a single request. See {@link GrpcCalls#of} for the parameters. */
final class AdminCalls {

    private AdminCalls() {}

    /** Sends a read, and returns its result. */
    static <T> T read(Calls calls, String method, String subject, byte[] message, MessageReader<T> reader) {
        return GrpcCalls.observe(calls, GrpcCalls.of(method, message, CallKind.READ, subject, reader));
    }

    /** Sends a write that is not retry-safe, and ignores the response body. */
    static void change(Calls calls, String method, String subject, byte[] message) {
        GrpcCalls.observe(calls, GrpcCalls.of(method, message, CallKind.WRITE, subject, response -> response));
    }

    /** Sends a call to one endpoint, with credentials only if that endpoint belongs to the cluster (F10). */
    static <T> T callAt(URI endpoint, Cluster cluster, Calls calls, String name, ApiCall<T> call) {
        return calls.observe(
                name,
                call.request(),
                on -> at(endpoint, cluster, on.withSharedDeadline()).await(call));
    }

    private static Calls at(URI endpoint, Cluster cluster, Calls withinDeadline) {
        URI normal = Endpoints.parse(endpoint);
        return withinDeadline.trusts(normal) || isMember(normal, cluster, withinDeadline)
                ? withinDeadline.atMembers(List.of(normal))
                : withinDeadline.at(normal);
    }

    private static boolean isMember(URI endpoint, Cluster cluster, Calls withinDeadline) {
        // Use a local read, which works without a leader.
        List<Member> members = withinDeadline.await(MemberCalls.list(CallKind.LOCAL_READ, "list members"));
        return cluster.endpointsOf(members.stream().map(MemberCalls::address).toList())
                .contains(endpoint);
    }
}
