package dev.pinwheel.etcd.internal.v3.admin;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.MemberAddress;
import dev.pinwheel.etcd.NoLeaderException;
import dev.pinwheel.etcd.internal.cluster.Cluster;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.v2.members.Member;
import dev.pinwheel.etcd.v3.admin.Members;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The blocking API for members. */
public record BlockingMembers(Calls calls, Cluster cluster) implements Members {

    @Override
    public List<Member> list() {
        return GrpcCalls.observe(calls, MembersOperations.list());
    }

    @Override
    public Member leader() {
        return calls.observe(V3Names.CLUSTER_LEADER, "find the leader", on -> leader(on.asOne()));
    }

    private static Member leader(Calls together) {
        try {
            String id = together.await(MembersOperations.leaderId());
            return together.await(MembersOperations.list()).stream()
                    .filter(member -> member.id().equals(id))
                    .findFirst()
                    .orElseThrow(() -> noLeader(null));
        } catch (ClusterException failed) {
            throw isUnprocessed(failed) ? noLeader(failed) : failed;
        }
    }

    @Override
    public Member add(String... peerUrls) {
        return GrpcCalls.observe(calls, MembersOperations.add(false, peerUrls));
    }

    @Override
    public Member addLearner(String... peerUrls) {
        return GrpcCalls.observe(calls, MembersOperations.add(true, peerUrls));
    }

    @Override
    public void promote(String id) {
        GrpcCalls.observe(calls, MembersOperations.promote(id));
    }

    @Override
    public void update(String id, String... peerUrls) {
        GrpcCalls.observe(calls, MembersOperations.update(id, peerUrls));
    }

    @Override
    public void remove(String id) {
        GrpcCalls.observe(calls, MembersOperations.remove(id));
    }

    /** Only the leader accepts this call. If no endpoint is the leader, the cluster knows where it is. */
    @Override
    public void moveLeader(String id) {
        ApiCall<byte[]> move = MembersOperations.moveLeader(id);
        calls.observeAction(V3Names.MAINTENANCE_MOVE_LEADER, move.request(), on -> moveLeader(move, on.asOne()));
    }

    private void moveLeader(ApiCall<byte[]> move, Calls together) {
        try {
            together.await(move);
        } catch (ClusterException failed) {
            List<URI> leader = isUnprocessed(failed) ? endpointsOf(leader(together)) : List.of();
            if (leader.isEmpty()) {
                throw failed;
            }
            together.atMembers(leader).await(move);
        }
    }

    private List<URI> endpointsOf(Member member) {
        return cluster.endpointsOf(List.of(new MemberAddress(member.id(), member.name(), member.clientUrls())));
    }

    private static boolean isUnprocessed(ClusterException failed) {
        return failed.failures().stream().allMatch(EndpointFailure.NotProcessed.class::isInstance);
    }

    private static NoLeaderException noLeader(@Nullable ClusterException cause) {
        return new NoLeaderException("no endpoint knows a leader; try again when the members have elected one", cause);
    }
}
