package dev.pinwheel.etcd.tests.simulation.world;

import dev.pinwheel.etcd.embedded.state.v3.RequestError;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.spi.Headers;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;

/** Serves a LeaseKeepAlive stream, processing one renewal at a time. */
final class KeepAliveCall extends ServerCall {
    private final Queue<Request> renewals = new ArrayDeque<>();
    private boolean isFinished;

    KeepAliveCall(Cluster cluster, Member member, Headers headers, Output output) {
        super(cluster, member, headers, output);
    }

    @Override
    void handle(Request request) {
        renewals.add(request);
        if (renewals.size() == 1) {
            renewNext();
        }
    }

    @Override
    void finish() {
        isFinished = true;
        if (renewals.isEmpty()) {
            end(GrpcStatus.OK);
        }
    }

    @Override
    void memberChanged() {
        super.memberChanged();
        checkLeader();
    }

    private void renewNext() {
        Request request = renewals.element();
        long id = request.message().number(1);
        Optional<GrpcStatus> refusal = isAtLeast(EtcdVersion.V3_5)
                ? refusal(request, user -> cluster.roles().allowsLease(user, id))
                : Optional.empty();
        if (refusal.isPresent()) {
            end(refusal.get());
            return;
        }
        boolean reachesLeader = cluster.raft().reachesLeader(member);
        if (!reachesLeader) {
            after(REQUEST_TIMEOUT, () -> {
                if (renewals.contains(request)) {
                    fail(RequestError.NO_LEADER);
                }
            });
        }
        // A renewal hangs if it is forwarded to a frozen leader or across a partition. A stopped or deposed leader
        // rejects it, so etcd forwards it to the next one.
        boolean hangs = member.knownLeader
                .filter(known -> !member.isUp() || (known.isRunning() && !known.isUp()))
                .isPresent();
        if (reachesLeader || !hangs) {
            withLeader(() -> renew(request, id));
        }
    }

    private void renew(Request request, long id) {
        cluster.noteRenewal(request);
        long ttl = cluster.raft().leases().renew(id);
        after(cluster.random().latency(), () -> {
            send(
                    member.store().revision(),
                    Long.toHexString(id) + " has TTL " + ttl + " s",
                    fields -> fields.number(2, id).number(3, ttl));
            renewals.remove();
            if (!renewals.isEmpty()) {
                renewNext();
            } else if (isFinished) {
                end(GrpcStatus.OK);
            }
        });
    }
}
