package dev.pinwheel.etcd.internal.v3.hold;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.v3.lease.KeptLease;
import dev.pinwheel.etcd.internal.v3.lease.KeptLeases;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Lends leases to the contenders for locks, each to one at a time, which saves a grant and a revocation (L3.2). An idle
 * lease has no key, so it serves any lock in any namespace. Thread-safe.
 */
public final class LeasePool {
    /**
     * How long after its grant a lease can be lent again. Counting from its last use would let short holds keep a key
     * for ever that another client has attached, or that a restore has brought back; see {@link LeftoverKeys}.
     */
    static final Duration TIME_FOR_REUSE = Duration.ofSeconds(10);

    private final KeptLeases leases;
    private final Calls background;

    /** The leases that are not retired, by their ids. */
    private final Map<Long, Entry> reusable = new ConcurrentHashMap<>();

    /** Guarded by this object's monitor. The latest is the first. */
    private final Deque<Entry> idle = new ArrayDeque<>();

    private static final class Entry {
        private final KeptLease lease;
        private final Duration wantedTtl;
        private volatile Timer.Task retirement = Timer.Task.NEVER;
        private volatile @Nullable LeaseUse use;

        private Entry(KeptLease lease, Duration wantedTtl) {
            this.lease = lease;
            this.wantedTtl = wantedTtl;
        }
    }

    LeasePool(KeptLeases leases, Calls background) {
        this.leases = leases;
        this.background = background;
    }

    /** Lends an idle lease with this time to live, or else a new one. */
    CompletableFuture<LeaseUse> take(Calls calls, Duration ttl) {
        for (Optional<LeaseUse> use = takeIdle(ttl); use.isPresent(); use = takeIdle(ttl)) {
            KeptLease lease = use.get().lease();
            if (lease.isRenewedInTime()) {
                lease.setIdle(false);
                return CompletableFuture.completedFuture(use.get());
            }
            use.get().discard();
        }
        return takeNew(calls, ttl);
    }

    private synchronized Optional<LeaseUse> takeIdle(Duration ttl) {
        for (Entry entry : idle) {
            if (entry.wantedTtl.equals(ttl)) {
                idle.remove(entry);
                LeaseUse use = new LeaseUse(leases, this, entry.lease, true);
                entry.use = use;
                return Optional.of(use);
            }
        }
        return Optional.empty();
    }

    /** Lends a new lease; see {@link KeptLeases#grant}. */
    CompletableFuture<LeaseUse> takeNew(Calls calls, Duration ttl) {
        return leases.grant(calls, ttl, lease -> add(lease, ttl), LeaseUse::discard);
    }

    private LeaseUse add(KeptLease lease, Duration ttl) {
        Entry entry = new Entry(lease, ttl);
        LeaseUse first = new LeaseUse(leases, this, lease, false);
        entry.use = first;
        reusable.put(lease.id(), entry);
        entry.retirement = background.timer().after(TIME_FOR_REUSE, () -> retire(lease.id()));
        Futures.onSuccess(lease.loss(), reason -> {
            retire(lease.id());
            LeaseUse last = entry.use;
            if (last != null) {
                last.loss().complete(reason);
            }
        });
        return first;
    }

    /** Plans the deletion of the keys that a reused lease had before a revision. */
    Timer.Task checkLater(KeptLease lease, long entered) {
        return new LeftoverKeys(background, lease, entered).checkLater();
    }

    /** Takes a lease back that has no key. Returns false if it is retired. */
    synchronized boolean giveBack(KeptLease lease) {
        Entry entry = reusable.get(lease.id());
        if (entry != null) {
            lease.setIdle(true);
            entry.use = null;
            idle.addFirst(entry);
        }
        return entry != null;
    }

    /** Lends a lease no more. Revokes it now if it is idle. */
    void retire(long id) {
        Entry entry;
        boolean isIdle;
        synchronized (this) {
            entry = reusable.remove(id);
            if (entry == null) {
                return;
            }
            isIdle = entry.use == null && idle.removeLastOccurrence(entry);
        }
        entry.retirement.cancel();
        if (isIdle) {
            leases.discard(entry.lease);
        }
    }
}
