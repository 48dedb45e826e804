package dev.pinwheel.etcd.internal.v3.hold;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.internal.v3.lease.KeptLease;
import dev.pinwheel.etcd.internal.v3.lease.LeaseOperations;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the keys of earlier holds from a reused lease while a contender has it for long (L3.3). A restore can bring
 * back a released key, which would block its lock until that contender is done. Has one request at a time. Thread-safe.
 */
final class LeftoverKeys {
    private static final System.Logger LOG = System.getLogger("dev.pinwheel.etcd");
    private static final KvOperations ALL_KEYS = KvOperations.of("");

    /** By then the lease is retired, so no later contender can have a key on it. */
    private static final Duration FIRST_CHECK = LeasePool.TIME_FOR_REUSE;

    /** A later restore removes the contender's own key, but its watch cannot always notice that. */
    private static final Duration NEXT_CHECK = Duration.ofSeconds(30);

    private record Own(Bytes key, long revision) {}

    private final Calls calls;
    private final KeptLease lease;

    /** The keys that were attached during this use. They end with the lease. */
    private final Set<Bytes> spared = ConcurrentHashMap.newKeySet();

    // This object's monitor guards the fields below.
    private @Nullable Own own;
    private Timer.Task next = Timer.Task.NEVER;
    private boolean isStopped;

    LeftoverKeys(Calls calls, KeptLease lease) {
        this.calls = calls;
        this.lease = lease;
    }

    /** See {@link LeaseUse#hasKey}. The first call starts the checks, and only its revision counts. */
    synchronized void allUpTo(long revision, Bytes except) {
        if (own == null) {
            checkAfter(FIRST_CHECK);
        }
        own = new Own(except, own == null ? revision : own.revision());
    }

    synchronized void stop() {
        isStopped = true;
        next.cancel();
    }

    private synchronized void checkAfter(Duration pause) {
        if (!isStopped) {
            next = calls.timer().after(pause, () -> Futures.guard(this::check, Futures::log));
        }
    }

    private void check() {
        if (lease.isAlive()) {
            whenAnswered(
                    calls.startInBackground(LeaseOperations.timeToLive(lease.id(), ALL_KEYS.namespace())), found -> {
                        spared.retainAll(Set.copyOf(found.keys()));
                        deleteNext(found.keys().iterator());
                    });
        }
    }

    private void deleteNext(Iterator<Bytes> keys) {
        Own now = ownKey();
        while (now != null && keys.hasNext()) {
            Bytes key = keys.next();
            if (!key.equals(now.key()) && !spared.contains(key)) {
                whenAnswered(calls.startInBackground(ALL_KEYS.commitRepeatably(deletion(key, now))), result -> {
                    if (!result.succeeded()) {
                        spared.add(key);
                    }
                    deleteNext(keys);
                });
                return;
            }
        }
        checkAfter(NEXT_CHECK);
    }

    private synchronized @Nullable Own ownKey() {
        return isStopped ? null : own;
    }

    /** Compares the revision, so that a late copy cannot delete a key of this name that the contender has taken. */
    private Txn deletion(Bytes key, Own now) {
        KeyRange range = KeyRange.key(key);
        return Txn.when(
                        Condition.lease(range).is(lease.id()),
                        Condition.modRevision(range).lessThan(now.revision() + 1))
                .then(Delete.range(range));
    }

    private <T> void whenAnswered(CompletableFuture<T> request, Consumer<T> action) {
        Futures.whenDone(request, (answer, failure) -> {
            if (failure == null) {
                action.accept(answer);
            } else if (failure instanceof EtcdException) {
                // The renewals report an outage and the end of the lease.
                LOG.log(Level.DEBUG, "checking the keys of " + LeaseOperations.name(lease.id()) + " fails", failure);
                checkAfter(FIRST_CHECK);
            } else if (lease.isAlive()) { // Otherwise the client may be closed.
                Futures.log(failure);
            }
        });
    }
}
