package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Readiness;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.v3.lease.LeaseManager;
import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The lease of a client's guards, and their names. The lease only clears up after a crash, so it is long. Thread-safe.
 */
final class GuardLease {
    private static final Duration TTL = Duration.ofDays(1);

    private final LeaseManager leases;
    private final String prefix;
    private final AtomicLong id = new AtomicLong(); // Drawn late, because a secure random number slows the start.
    private final AtomicLong names = new AtomicLong();
    private final AtomicReference<@Nullable CompletableFuture<ManagedLease>> current = new AtomicReference<>();

    /** Grants nothing yet. */
    GuardLease(LeaseManager leases, Bytes prefix) {
        this.leases = leases;
        this.prefix = prefix.utf8();
    }

    /** Returns a name that was never used. */
    String newName() {
        long own = id.updateAndGet(drawn -> drawn == 0 ? leases.newId() : drawn);
        return prefix + Long.toHexString(own) + "/" + names.incrementAndGet();
    }

    /** Returns the lease, or grants one with these calls if there is none or it was lost. */
    CompletableFuture<ManagedLease> get(Calls calls) {
        while (true) {
            CompletableFuture<ManagedLease> now = current.get();
            if (now != null && isUsable(now)) {
                return now;
            }
            CompletableFuture<ManagedLease> next = new CompletableFuture<>();
            if (current.compareAndSet(now, next)) {
                Futures.guard(() -> grant(calls, next), next::completeExceptionally);
                return next;
            }
        }
    }

    /**
     * With {@code waitForReady}, the writes ask again as soon as a grant has failed. So its failure is passed on only
     * after a pause, which all of them share.
     */
    private void grant(Calls calls, CompletableFuture<ManagedLease> result) {
        Futures.whenDone(
                leases.grant(calls, TTL),
                (granted, failure) -> {
                    if (failure == null) {
                        result.complete(granted);
                    } else if (calls.waitsForReadyAfter(failure)) {
                        leases.after(Readiness.MAX_PAUSE, () -> result.completeExceptionally(failure));
                    } else {
                        result.completeExceptionally(failure);
                    }
                },
                result::completeExceptionally);
    }

    private static boolean isUsable(CompletableFuture<ManagedLease> lease) {
        return !lease.isDone()
                || (!lease.isCompletedExceptionally() && lease.join().isAlive());
    }

    /** Ends a lease that etcd does not know. */
    void forget(ManagedLease lease) {
        leases.discard(lease);
    }
}
