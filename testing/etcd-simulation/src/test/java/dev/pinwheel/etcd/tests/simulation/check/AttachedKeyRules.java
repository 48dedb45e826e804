package dev.pinwheel.etcd.tests.simulation.check;

import static dev.pinwheel.etcd.tests.simulation.check.Checker.Guarantee.NOTHING_LEAKS;
import static dev.pinwheel.etcd.tests.simulation.check.Checker.Guarantee.OUTCOMES_ARE_ACCURATE;
import static dev.pinwheel.etcd.tests.simulation.check.Checker.Guarantee.OWNERSHIP_IS_ACCURATE;

import dev.pinwheel.etcd.tests.simulation.history.Observations.LockLease;
import dev.pinwheel.etcd.tests.simulation.history.StoreHistory;
import dev.pinwheel.etcd.tests.simulation.history.StoreHistory.Origin;
import dev.pinwheel.etcd.v3.kv.KeyValue;

/** Checks that the keys on a lock's lease end with the lock, once its holder has asked for the lease's ID (L3.7). */
final class AttachedKeyRules {

    private AttachedKeyRules() {}

    static void check(Checker checker) {
        checker.journal.notes(LockLease.class).stream()
                .filter(lease -> checker.hasStoreHistoryOf(lease.call()))
                .forEach(lease -> checker.storeHistory
                        .keyCreatedAt(lease.token())
                        .ifPresent(lockKey -> check(checker, lease, lockKey)));
    }

    private static void check(Checker checker, LockLease lease, KeyValue lockKey) {
        StoreHistory history = checker.storeHistory;
        checker.require(
                lease.id() == lockKey.leaseId(),
                OUTCOMES_ARE_ACCURATE,
                "attachableLeaseId did not return the lease of the lock's key",
                lease,
                lockKey);
        history.changes()
                .filter(change ->
                        change.revision() > lease.token() && change.key().equals(lockKey.key()))
                .filter(change -> change.entry().map(KeyValue::leaseId).orElse(0L) != lockKey.leaseId())
                .findFirst()
                .map(history::entryOf)
                .ifPresent(end -> checker.require(
                        history.between(end.revision(), Long.MAX_VALUE)
                                        .noneMatch(revision -> hasKeys(history, revision, lockKey.leaseId()))
                                || checker.allows(Allowance.TAKEN_AWAY, end.origin() == Origin.OTHERS),
                        OWNERSHIP_IS_ACCURATE,
                        "a key on a lock's lease outlived the lock's key",
                        lease,
                        end));
        checker.require(
                !hasKeys(history, checker.journal.released.revision(), lockKey.leaseId())
                        || checker.allowsLeftoversOf(lease.call().client, lease.id()),
                NOTHING_LEAKS,
                "a key on a lock's lease still existed after everything was released",
                lease);
    }

    private static boolean hasKeys(StoreHistory history, long revision, long lease) {
        return history.at(revision).values().stream().anyMatch(key -> key.leaseId() == lease);
    }
}
