package dev.pinwheel.etcd.embedded.cluster;

import dev.pinwheel.etcd.embedded.state.v2.Counter;
import dev.pinwheel.etcd.embedded.state.v2.Get;
import dev.pinwheel.etcd.embedded.state.v2.Operation;
import dev.pinwheel.etcd.embedded.state.v2.OperationResult;
import dev.pinwheel.etcd.embedded.state.v2.WatchRequest;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/** One member's view of the replicated state. Thread-safe. */
public final class Replica {
    private final Replication replication;
    private final Leadership leadership;
    private final Peer peer;
    private final InstantSource clock;

    Replica(Replication replication, Leadership leadership, Peer peer, InstantSource clock) {
        this.replication = replication;
        this.leadership = leadership;
        this.peer = peer;
        this.clock = clock;
    }

    /** A change to users, roles or members. All members share this state. */
    @FunctionalInterface
    public interface SharedChange<T, X extends Exception> {

        /** Applies the change, and passes the number of indexes that it consumes to {@code internalChanges}. */
        T apply(IntConsumer internalChanges) throws X;
    }

    /**
     * Replicates an operation. The future completes once this member has applied it. If the proposal is lost, the
     * future never completes.
     */
    public CompletableFuture<AppliedResult> propose(Operation operation) {
        return propose(operation, _ -> {});
    }

    /**
     * Like {@link #propose(Operation)}, but also calls {@code onApplied} for each member that applies the operation,
     * even if this member never does.
     */
    public CompletableFuture<AppliedResult> propose(Operation operation, Consumer<OperationResult> onApplied) {
        return replication.propose(peer, operation, onApplied);
    }

    /** Reads this member's local state, which may be stale. */
    public AppliedResult read(Get read) {
        return replication.call(notifications -> {
            leadership.leaderOf(peer).ifPresent(leader -> replication.expireDue(leader, peer, notifications));
            return peer.state().read(read, clock.instant(), peer.leaderView().term());
        });
    }

    public WatchResult watch(WatchRequest watch) {
        return replication.call(notifications -> {
            leadership.leaderOf(peer).ifPresent(leader -> replication.expireDue(leader, peer, notifications));
            return peer.state().watch(watch, peer.leaderView().term());
        });
    }

    /** Applies a change under the cluster's lock. Returns empty without a quorum. */
    public <T, X extends Exception> Optional<T> change(SharedChange<T, X> change) throws X {
        return replication.call(notifications -> {
            Optional<Peer> leader = leadership.leaderOf(peer);
            if (leader.isEmpty()) {
                return Optional.<T>empty();
            }
            try {
                return Optional.of(change.apply(count -> {
                    if (count > 0) {
                        replication.commit(new Command.InternalChanges(count), leader.get(), peer, notifications);
                    }
                }));
            } finally {
                replication.update(notifications);
            }
        });
    }

    /** Returns whether this member can commit and apply commands now. */
    public boolean isServing() {
        return replication.call(_ -> leadership.leaderOf(peer).isPresent() && !peer.holdsBack());
    }

    /** Returns the leader that this member knows of, which may be wrong until the election timeout. */
    public Optional<Long> leader() {
        return replication.call(_ -> peer.leaderView().leader());
    }

    public ReportedLeader reportedLeader() {
        return replication.call(_ -> peer.leaderView().reportedLeader());
    }

    /** Returns whether this member has found a leader since it started. */
    public boolean isReady() {
        return replication.call(_ -> peer.isReady());
    }

    /**
     * Returns whether this member can reach all the others, meaning that none is killed or partitioned from it. Paused
     * members count as reachable.
     */
    public boolean isFullyConnected() {
        return replication.isFullyConnected(peer);
    }

    /** Returns whether the cluster keeps its quorum if a client removes a member. */
    public boolean canRemove(long member) {
        return replication.canRemove(peer, member);
    }

    /** Runs a task once this member has found a leader, immediately if it already has. */
    public void whenReady(Runnable task) {
        replication.run(notifications -> {
            if (peer.isReady()) {
                notifications.add(task);
            } else {
                peer.whenReady(task);
            }
        });
    }

    /** Increments a store statistic for a read that etcd performs internally. */
    public void count(Counter counter) {
        replication.run(_ -> peer.state().count(counter));
    }

    public Map<Counter, Long> counts() {
        return replication.call(_ -> peer.state().counts());
    }
}
