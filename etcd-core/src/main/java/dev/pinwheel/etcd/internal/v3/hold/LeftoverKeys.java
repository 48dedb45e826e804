package dev.pinwheel.etcd.internal.v3.hold;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.internal.v3.lease.LeaseOperations;
import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;
import dev.pinwheel.etcd.spi.support.BackgroundLog;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.Iterator;

/**
 * Deletes the keys of earlier holders from a reused lease, once a contender has had the lease for 10 s (L3.3). A
 * restore or another client can bring such keys back, and they would block their locks until the contender is done.
 *
 * <p>One check is enough. A later restore to the time of an earlier holder also removes the contender's own key, and
 * the contender then revokes the lease.
 *
 * @param entryRevision the revision of the contender's first key. Only older keys are deleted
 */
record LeftoverKeys(Calls calls, ManagedLease lease, long entryRevision) {
    private static final System.Logger LOG = BackgroundLog.named("dev.pinwheel.etcd");
    private static final KvOperations ALL_KEYS = KvOperations.of("");

    /** Schedules the check for a time when the pool no longer lends the lease, so no other contender is affected. */
    Timer.Task checkLater() {
        return calls.timer().after(LeasePool.TIME_FOR_REUSE, () -> Futures.guard(this::check, Futures::log));
    }

    private void check() {
        if (!lease.isAlive()) {
            return;
        }
        Steps<Boolean> check = LeaseOperations.timeToLive(lease.id(), ALL_KEYS.namespace())
                .then(found -> found.keys().size() > 1 ? delete(found.keys().iterator()) : Steps.done(true));
        Futures.whenDone(calls.startInBackground(check), (_, failure) -> {
            if (failure != null) {
                // DEBUG is enough, because the renewals already report an outage or an ended lease.
                LOG.log(
                        System.Logger.Level.DEBUG,
                        "failed to check " + LeaseOperations.name(lease.id()) + " for leftover keys",
                        failure);
                checkLater();
            }
        });
    }

    /**
     * Deletes the keys that predate the contender's first key. etcd checks that condition, so a delayed request is
     * harmless.
     */
    private Steps<Boolean> delete(Iterator<Bytes> keys) {
        if (!keys.hasNext()) {
            return Steps.done(true);
        }
        KeyRange key = KeyRange.key(keys.next());
        Txn deletion = Txn.when(
                        Condition.lease(key).is(lease.id()),
                        Condition.modRevision(key).lessThan(entryRevision))
                .then(Delete.range(key));
        return ALL_KEYS.commitRepeatably(deletion).then(_ -> delete(keys));
    }
}
