package dev.pinwheel.etcd.embedded.cluster;

import java.util.ArrayList;
import java.util.List;

/** The condition, connections and progress of one member. */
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

    /** Returns whether this member receives messages of another one. A paused process receives them in its socket. */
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

    /** Keeps only the data that a real member has on disk. */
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

    /** A newer term invalidates the uncommitted proposals of an old leader. */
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

    /** Starts the lag after which this member applies the received commands. Returns false if it lags already. */
    boolean startLag() {
        boolean starts = lagPosition == 0;
        if (starts) {
            lagPosition = received;
        }
        return starts;
    }

    /** Ends the lag, and returns the position up to which this member applies commands. */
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

    /** Returns true once after each start, which takes an index. */
    boolean takeStartAnnouncement() {
        boolean isNew = !startAnnounced;
        startAnnounced = true;
        return isNew;
    }
}
