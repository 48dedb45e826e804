package dev.pinwheel.etcd.internal.v3.hold;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.internal.v3.lease.LeaseOperations;
import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.Iterator;

/**
 * Deletes the keys of earlier holds from a reused lease, if a contender has it for long (L3.3). They come from a
 * restore or from another client, and would block their locks until that contender is done. One check is enough: a
 * later restore removes the contender's own key, too, and so ends the lease.
 *
 * @param entered the revision of the contender's first key. Keys that are written from then on end with the lease
 */
record LeftoverKeys(Calls calls, ManagedLease lease, long entryRevision) {
    private static final System.Logger LOG = System.getLogger("dev.pinwheel.etcd");
    private static final KvOperations ALL_KEYS = KvOperations.of("");

    /** Checks the lease when it is retired, so that no later contender can have a key on it. */
    Timer.Task checkLater() {
        return calls.timer().after(LeasePool.TIME_FOR_REUSE, () -> Futures.guard(this::check, Futures::log));
    }

    private void check() {
        if (!lease.isAlive()) {
            return;
        }
        Steps<Boolean> check = LeaseOperations.timeToLive(lease.id(), ALL_KEYS.namespace())
                .then(found -> found.keys().size() > 1 ? delete(found.keys().iterator()) : Steps.done(true));
        Futures.whenDone(calls.startInBackground(check), (done, failure) -> {
            if (failure != null) {
                // The renewals report an outage and the end of the lease.
                LOG.log(
                        System.Logger.Level.DEBUG,
                        "checking the keys of " + LeaseOperations.name(lease.id()) + " fails",
                        failure);
                checkLater();
            }
        });
    }

    /** Compares the revision, so that not even a late copy can delete a key of the contender. */
    private Steps<Boolean> delete(Iterator<Bytes> keys) {
        if (!keys.hasNext()) {
            return Steps.done(true);
        }
        KeyRange key = KeyRange.key(keys.next());
        Txn deletion = Txn.when(
                        Condition.lease(key).is(lease.id()),
                        Condition.modRevision(key).lessThan(entryRevision))
                .then(Delete.range(key));
        return ALL_KEYS.commitRepeatably(deletion).then(result -> delete(keys));
    }
}
