package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.engine.Calls;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A lease of the {@link LeasePool} while one contender has it. Once the use has ended, it can no longer affect the
 * lease, which the next contender may have. Thread-safe.
 */
public final class LeaseUse {
    private final KeptLeases leases;
    private final KeptLease lease;
    private final @Nullable LeftoverKeys leftovers; // A new lease has none.
    private final CompletableFuture<String> loss = new CompletableFuture<>();
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private volatile boolean holdsLock;

    LeaseUse(KeptLeases leases, KeptLease lease, @Nullable LeftoverKeys leftovers) {
        this.leases = leases;
        this.lease = lease;
        this.leftovers = leftovers;
    }

    KeptLease lease() {
        return lease;
    }

    /** Returns the id of the lease. */
    public long id() {
        return lease.id();
    }

    /** Returns whether the lease was idle before. Another client may have revoked it unnoticed in that time. */
    public boolean isReused() {
        return leftovers != null;
    }

    /** Returns whether the use goes on, and the lease is certain to exist. */
    public boolean isAlive() {
        return !hasEnded.get() && lease.isAlive();
    }

    /** Completes as {@link KeptLease#loss} does, unless the lease has returned to the pool before. */
    public CompletableFuture<String> loss() {
        return loss;
    }

    /** See {@link KeptLease#lossReason}. */
    public Optional<String> lossReason() {
        return lease.lossReason();
    }

    /**
     * The contender had only this key at a revision. Other keys that the lease had at the first call are left over.
     *
     * @param key with all namespaces
     */
    public void hasKey(String key, long revision) {
        if (leftovers != null) {
            leftovers.allUpTo(revision, Bytes.utf8(key));
        }
    }

    /** The contender holds its lock, and writes no more keys. */
    public void lockAcquired() {
        holdsLock = true;
    }

    boolean holdsLock() {
        return holdsLock;
    }

    /**
     * Keeps the lease from returning to the pool. If a write had no response, only a revocation makes etcd refuse a
     * late copy, whose key would block the lock.
     */
    public void retire() {
        if (!hasEnded.get()) {
            leases.pool().retire(id());
        }
    }

    /** Ends the use after etcd has deleted its key. Revokes the lease if it is retired, as {@link #revoke} does. */
    public CompletableFuture<?> giveBack(Calls calls) {
        return !end() || leases.pool().giveBack(lease)
                ? CompletableFuture.completedFuture(false)
                : leases.end(lease, calls);
    }

    /** Ends the use and the lease; see {@link KeptLeases#end}. */
    public CompletableFuture<Boolean> revoke(Calls calls) {
        return endForGood() ? leases.end(lease, calls) : CompletableFuture.completedFuture(false);
    }

    /** Ends the use, and the lease in the background. */
    public void discard() {
        if (endForGood()) {
            leases.discard(lease);
        }
    }

    private boolean endForGood() {
        boolean isFirst = end();
        if (isFirst) {
            leases.pool().retire(id());
        }
        return isFirst;
    }

    private boolean end() {
        if (leftovers != null) {
            leftovers.stop();
        }
        return !hasEnded.getAndSet(true);
    }
}
