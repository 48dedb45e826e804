package dev.pinwheel.etcd.embedded.cluster;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.Compaction;
import dev.pinwheel.etcd.embedded.state.v3.DeleteRange;
import dev.pinwheel.etcd.embedded.state.v3.LeaseRevocation;
import dev.pinwheel.etcd.embedded.state.v3.Put;
import dev.pinwheel.etcd.embedded.state.v3.StoreRequest;
import java.util.List;

/** Changes the v3 store of the whole cluster for a test. Thread-safe. */
public final class StoreControl {
    /**
     * A key that is written and deleted to advance the revision before compacting. Compaction keeps the revision that
     * it compacts to, so the test's last write would otherwise still reach the watches.
     */
    private static final Bytes FILLER = Bytes.utf8("embedded-etcd/lost-history");

    private final Replication replication;
    private final Leadership leadership;
    private final Peers peers;

    StoreControl(Replication replication, Leadership leadership, Peers peers) {
        this.replication = replication;
        this.leadership = leadership;
        this.peers = peers;
    }

    /** Revokes all leases, as the leader does when they expire. */
    public void expireLeases() {
        replication.run(notifications -> {
            Peer leader = leader("expire leases");
            for (long lease : leader.state().v3().leases()) {
                commit(new LeaseRevocation(lease), leader, notifications);
            }
        });
    }

    /** Suspends the watches while the writes run, and compacts the history before they continue. */
    public void loseWatchHistory(Runnable writes) {
        List<Peer> members = replication.call(notifications -> {
            List<Peer> all = peers.members().toList();
            catchUpAll(notifications); // Deliver earlier writes before suspending the watches.
            all.forEach(peer -> peer.state().v3().suspendWatches());
            return all;
        });
        try {
            writes.run();
            replication.run(this::compact);
        } finally {
            replication.run(
                    notifications -> members.forEach(peer -> peer.state().v3().resumeWatches(notifications)));
        }
    }

    private void compact(Notifications notifications) {
        Peer leader = leader("compact the history");
        commit(Put.of(FILLER, Bytes.EMPTY), leader, notifications);
        commit(new DeleteRange(FILLER, Bytes.EMPTY, false), leader, notifications);
        commit(new Compaction(leader.state().v3().revision()), leader, notifications);
    }

    /** Commits a request and skips the follower lag, so that a test sees the effect on every member. */
    private void commit(StoreRequest<?> request, Peer leader, Notifications notifications) {
        replication.commit(new Command.ExecuteV3(request), leader, leader, notifications);
        catchUpAll(notifications);
    }

    private void catchUpAll(Notifications notifications) {
        peers.running().forEach(peer -> replication.catchUp(peer, notifications));
    }

    private Peer leader(String action) {
        return leadership
                .leader()
                .filter(leader -> !leader.holdsBack())
                .orElseThrow(() -> new IllegalStateException("cannot " + action
                        + ": the cluster has no leader, or its leader is held back. Wait until leader() is present,"
                        + " or call catchUp() on the leader"));
    }
}
