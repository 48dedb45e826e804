package dev.pinwheel.etcd.internal.v3.hold;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.v3.lease.LeaseManager;
import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A lease of the {@link LeasePool} while one contender has it. Once the use has ended, it can no longer affect the
 * lease, which the next contender may have. Thread-safe.
 */
final class BorrowedLease {
    private final LeaseManager leases;
    private final LeasePool pool;
    private final ManagedLease lease;
    private final boolean isReused;
    private final CompletableFuture<String> loss = new CompletableFuture<>();
    private final Runnable removeLossListener;
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private volatile Timer.Task leftoverCheck = Timer.Task.NEVER;

    BorrowedLease(LeaseManager leases, LeasePool pool, ManagedLease lease, boolean isReused) {
        this.leases = leases;
        this.pool = pool;
        this.lease = lease;
        this.isReused = isReused;
        this.removeLossListener = lease.addLossListener(loss::complete);
    }

    ManagedLease lease() {
        return lease;
    }

    /** Returns the id of the lease. */
    long id() {
        return lease.id();
    }

    /** Returns whether an earlier contender has had the lease. */
    boolean isReused() {
        return isReused;
    }

    /** Completes with the reason if the lease is lost during this use. */
    CompletableFuture<String> loss() {
        return loss;
    }

    /**
     * Notes that the contender has created a key at a revision. On a reused lease, plans the deletion of the keys that
     * are older than the contender's first one.
     */
    void onKeyCreated(long revision) {
        if (isReused && leftoverCheck.equals(Timer.Task.NEVER)) {
            leftoverCheck = pool.checkLater(lease, revision);
        }
    }

    /**
     * Keeps the lease from returning to the pool. If a write had no response, only a revocation makes etcd refuse a
     * late copy, whose key would block the lock.
     */
    void retire() {
        if (!hasEnded.get()) {
            pool.retire(id());
        }
    }

    /** Ends the use after etcd has deleted its key. Revokes the lease if it is retired, as {@link #revoke} does. */
    CompletableFuture<?> giveBack(Calls calls) {
        return !end() || pool.giveBack(lease) ? CompletableFuture.completedFuture(false) : leases.end(lease, calls);
    }

    /** Ends the use and the lease; see {@link LeaseManager#end}. */
    CompletableFuture<Boolean> revoke(Calls calls) {
        retire();
        return end() ? leases.end(lease, calls) : CompletableFuture.completedFuture(false);
    }

    /** Ends the use, and the lease in the background. */
    void discard() {
        retire();
        if (end()) {
            leases.discard(lease);
        }
    }

    private boolean end() {
        removeLossListener.run();
        leftoverCheck.cancel();
        return !hasEnded.getAndSet(true);
    }
}
