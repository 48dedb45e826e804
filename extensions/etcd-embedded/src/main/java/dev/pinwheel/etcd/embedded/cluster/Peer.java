package dev.pinwheel.etcd.embedded.cluster;

import java.util.ArrayList;
import java.util.List;

/** One member's process state (running, paused or killed), network partition and replication progress. */
final class Peer {
    private final long id;
    private final MemberState state;
    private final LeaderView leaderView;
    private final LeaderQueue leaderQueue;
    private final Proposals proposals = new Proposals();
    private final List<Runnable> whenReady = new ArrayList<>();
    private Condition condition = Condition.RUNNING;
    private int partition;
    private long received;
    private long lagPosition;
    private boolean holdsBack;
    private boolean ready = true;
    private boolean startAnnounced = true;

    /** Creates a running member that is connected to all others. */
    Peer(long id, MemberState state, LeaderView leaderView) {
        this.id = id;
        this.state = state;
        this.leaderView = leaderView;
        this.leaderQueue = new LeaderQueue(leaderView);
    }

    private enum Condition {
        RUNNING,
        PAUSED,
        KILLED
    }

    long id() {
        return id;
    }

    MemberState state() {
        return state;
    }

    LeaderView leaderView() {
        return leaderView;
    }

    LeaderQueue leaderQueue() {
        return leaderQueue;
    }

    Position position() {
        return state.position(leaderView.term());
    }

    /** Reads this member's copy of the v3 store. */
    void read(AwaitedRequest<?> read, Notifications notifications) {
        state.read(read, leaderView.term(), notifications);
    }

    Proposals proposals() {
        return proposals;
    }

    boolean isRunning() {
        return condition == Condition.RUNNING;
    }

    /**
     * Returns whether messages from {@code other} reach this member. They do reach a paused member, because a real
     * process would have them in its socket buffer.
     */
    boolean isConnectedTo(Peer other) {
        return partition == other.partition && condition != Condition.KILLED;
    }

    int partition() {
        return partition;
    }

    void moveToPartition(int newPartition) {
        partition = newPartition;
    }

    void pause() {
        condition = Condition.PAUSED;
    }

    void resume() {
        condition = Condition.RUNNING;
        leaderView.resume();
    }

    /** Kills the member, discarding everything that a real member would not have on disk. */
    void kill() {
        condition = Condition.KILLED;
        holdsBack = false;
        ready = false;
        whenReady.clear();
        leaderView.forget();
        leaderQueue.clear();
        proposals.clear();
        state.clearAwaited();
    }

    void start() {
        condition = Condition.RUNNING;
        startAnnounced = false;
    }

    /** Adopts a newer term, which discards any uncommitted proposals that this member accepted as leader. */
    void observeTerm(long term) {
        if (leaderView.observeTerm(term)) {
            proposals.clearUncommitted();
        }
    }

    void follow(Peer leader) {
        observeTerm(leader.leaderView.term());
        leaderView.follow(leader.id);
    }

    /** Returns the position of the last command that this member has received. */
    long received() {
        return received;
    }

    void setReceived(long position) {
        received = position;
    }

    /**
     * Starts a lag period, after which this member applies the commands received so far. Returns false if one is
     * already in progress.
     */
    boolean startLag() {
        boolean starts = lagPosition == 0;
        if (starts) {
            lagPosition = received;
        }
        return starts;
    }

    /** Ends the lag period, and returns the last log position that this member should now apply. */
    long endLag() {
        long end = lagPosition;
        lagPosition = 0;
        return end;
    }

    boolean holdsBack() {
        return holdsBack;
    }

    void holdBack() {
        holdsBack = true;
    }

    void stopHoldingBack() {
        holdsBack = false;
    }

    boolean isReady() {
        return ready;
    }

    void whenReady(Runnable task) {
        whenReady.add(task);
    }

    /** Records that this member has found a leader. */
    void becomeReady(Notifications notifications) {
        ready = true;
        whenReady.forEach(notifications::add);
        whenReady.clear();
    }

    /** Returns true once after each start, so that the caller can commit the log entry that announces the start. */
    boolean takeStartAnnouncement() {
        boolean isNew = !startAnnounced;
        startAnnounced = true;
        return isNew;
    }
}
