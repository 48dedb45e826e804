package dev.pinwheel.etcd.embedded.cluster;

import java.util.ArrayList;
import java.util.List;

/** The requests of a member that wait for a leader. Guarded by the cluster's lock. */
final class LeaderQueue {
    private final LeaderView view;
    private final List<Waiting> waiting = new ArrayList<>();

    LeaderQueue(LeaderView view) {
        this.view = view;
    }

    /** A request that needs the leader. */
    @FunctionalInterface
    interface LeaderRequest {

        /**
         * Executes the request.
         *
         * @param hasChanged whether the member has lost the leader that it knew when the request began
         */
        void run(Peer leader, boolean hasChanged, Notifications notifications);
    }

    private record Waiting(LeaderRequest request, long term, ReportedLeader known) {}

    void add(LeaderRequest request) {
        waiting.add(new Waiting(request, view.term(), view.reportedLeader()));
    }

    /** Executes all requests. */
    void run(Peer leader, Notifications notifications) {
        List<Waiting> all = List.copyOf(waiting);
        waiting.clear();
        for (Waiting one : all) {
            boolean isSame = one.term() == view.term() && one.known().equals(view.reportedLeader());
            one.request().run(leader, !isSame, notifications);
        }
    }

    void clear() {
        waiting.clear();
    }
}
