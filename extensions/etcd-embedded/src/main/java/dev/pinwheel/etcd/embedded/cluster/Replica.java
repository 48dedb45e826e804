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

/** One member's access to the replicated state. Thread-safe. */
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

    /** A change of users, roles or members, which all members share. */
    @FunctionalInterface
    public interface SharedChange<T, X extends Exception> {

        /** Applies the change, and reports how many indexes it takes. */
        T apply(IntConsumer internalChanges) throws X;
    }

    /** Replicates an operation. The result completes when this member has applied it, or never if it is lost. */
    public CompletableFuture<AppliedResult> propose(Operation operation) {
        return propose(operation, result -> {});
    }

    /** Also calls {@code onApplied} for each member that applies the operation, even if this member never does. */
    public CompletableFuture<AppliedResult> propose(Operation operation, Consumer<OperationResult> onApplied) {
        return replication.propose(peer, operation, onApplied);
    }

    /** Reads the state of this member, which may be old. */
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
        return replication.call(notifications -> leadership.leaderOf(peer).isPresent() && !peer.holdsBack());
    }

    /** Returns the leader that this member knows of, which may be wrong until the election timeout. */
    public Optional<Long> leader() {
        return replication.call(notifications -> peer.leaderView().leader());
    }

    public ReportedLeader reportedLeader() {
        return replication.call(notifications -> peer.leaderView().reportedLeader());
    }

    /** Returns whether this member has found a leader since its start. */
    public boolean isReady() {
        return replication.call(notifications -> peer.isReady());
    }

    /** Returns whether no other member is killed or isolated. Paused members do not matter. */
    public boolean isFullyConnected() {
        return replication.isFullyConnected(peer);
    }

    /** Returns whether the cluster keeps its quorum if a client removes a member. */
    public boolean canRemove(long member) {
        return replication.canRemove(peer, member);
    }

    /** Runs a task when this member has found a leader, or at once if it has. */
    public void whenReady(Runnable task) {
        replication.run(notifications -> {
            if (peer.isReady()) {
                notifications.add(task);
            } else {
                peer.whenReady(task);
            }
        });
    }

    /** Counts a read of the member itself. */
    public void count(Counter counter) {
        replication.run(notifications -> peer.state().count(counter));
    }

    public Map<Counter, Long> counts() {
        return replication.call(notifications -> peer.state().counts());
    }
}
