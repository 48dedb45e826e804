package dev.pinwheel.etcd.embedded.cluster;

import java.util.ArrayList;
import java.util.List;

/** A member's requests that are waiting for a leader. Guarded by the cluster's lock. */
final class LeaderQueue {
    private final LeaderView view;
    private final List<Waiting> waiting = new ArrayList<>();

    LeaderQueue(LeaderView view) {
        this.view = view;
    }

    /** Whether the leader changed while a request waited. */
    enum LeaderChange {
        NONE,
        /** The old leader was already gone or unknown, so the member still has the request. */
        BEFORE_FORWARDING,
        /** The request was sent to the old leader, which did not respond. */
        AFTER_FORWARDING
    }

    /** A request that needs the leader. */
    @FunctionalInterface
    interface LeaderRequest {

        void run(Peer leader, LeaderChange change, Notifications notifications);
    }

    private record Waiting(LeaderRequest request, long term, ReportedLeader known, boolean isForwarded) {}

    void add(LeaderRequest request, boolean isForwarded) {
        waiting.add(new Waiting(request, view.term(), view.reportedLeader(), isForwarded));
    }

    /** Executes all requests. */
    void run(Peer leader, Notifications notifications) {
        List<Waiting> all = List.copyOf(waiting);
        waiting.clear();
        for (Waiting one : all) {
            boolean isSame = one.term() == view.term() && one.known().equals(view.reportedLeader());
            LeaderChange change = one.isForwarded() ? LeaderChange.AFTER_FORWARDING : LeaderChange.BEFORE_FORWARDING;
            one.request().run(leader, isSame ? LeaderChange.NONE : change, notifications);
        }
    }

    void clear() {
        waiting.clear();
    }
}
