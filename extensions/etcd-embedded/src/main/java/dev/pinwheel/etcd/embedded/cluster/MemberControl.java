package dev.pinwheel.etcd.embedded.cluster;

import java.util.List;

/**
 * Kills, pauses, isolates and holds back one member. Thread-safe.
 *
 * <p>Before any of these changes, the running members apply the commands that they have received, unless they are held
 * back. When a method returns, it has taken full effect, except that an election may still be pending.
 */
public final class MemberControl {
    private final Replication replication;
    private final Leadership leadership;
    private final Peer peer;

    MemberControl(Replication replication, Leadership leadership, Peer peer) {
        this.replication = replication;
        this.leadership = leadership;
        this.peer = peer;
    }

    public long id() {
        return peer.id();
    }

    /** Stops the member, but keeps its data. */
    public void kill() {
        replication.change(peer::kill);
    }

    /** Starts the member after {@link #kill}. */
    public void start() {
        replication.change(peer::start);
    }

    public void pause() {
        replication.change(peer::pause);
    }

    public void resume() {
        replication.change(peer::resume);
    }

    /** Disconnects the member from all others. */
    public void isolate() {
        replication.isolate(List.of(peer.id()));
    }

    /** Connects the member to all others that are not isolated. */
    public void heal() {
        replication.heal(List.of(peer.id()));
    }

    /** Stops applying commands. */
    public void holdBack() {
        replication.change(peer::holdBack);
    }

    /** Applies all received commands, and continues to apply new ones. */
    public void catchUp() {
        replication.run(notifications -> {
            peer.stopHoldingBack();
            replication.catchUp(peer, notifications);
            replication.update(notifications);
        });
    }

    /**
     * Heals the member, and replaces its state with a snapshot of the most up-to-date member. Its v2 watches miss the
     * events in between.
     *
     * @return false, without changing anything, if the member is the leader or could not reach one
     */
    public boolean catchUpFromSnapshot() {
        return replication.call(notifications -> {
            int before = peer.partition();
            peer.moveToPartition(0);
            boolean hasLeader =
                    leadership.leaderOf(peer).filter(leader -> leader != peer).isPresent();
            if (hasLeader) {
                replication.installSnapshot(peer, notifications);
                peer.stopHoldingBack();
                replication.update(notifications);
            } else {
                peer.moveToPartition(before);
            }
            return hasLeader;
        });
    }

    /** Returns whether the member believes that it leads, which may be wrong until the election timeout. */
    public boolean isLeader() {
        return replication.call(_ -> peer.leaderView().isLeader());
    }

    /** If this member is the leader, transfers leadership to another connected voting member, if there is one. */
    public void handOver() {
        replication.run(notifications -> {
            leadership.handOver(peer);
            replication.update(notifications);
        });
    }

    /** Makes this member the leader. Returns false if it has no quorum. */
    public boolean becomeLeader() {
        return replication.call(notifications -> {
            boolean leads = leadership.transferTo(peer);
            replication.update(notifications);
            return leads;
        });
    }
}
