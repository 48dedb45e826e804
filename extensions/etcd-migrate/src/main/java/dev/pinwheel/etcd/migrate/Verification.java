package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.migrate.StateStore.Stored;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Leases;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/** Compares both sides, and records which keys may be deleted from v2. */
record Verification(EtcdV2Client v2, Leases leases, StateStore store) {
    private static final int ATTEMPTS = 3;

    Comparison run() {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Stored stored = store.require();
            Scope scope = stored.state().scope().plus(store.scope());
            LongFunction<Duration> leaseTimes = leaseTimesFromNow();
            Source.Snapshot snapshot = new Source(v2, scope, store.retry()).snapshot(stored.state());
            Comparison found = store.retry()
                    .get(() ->
                            new Comparison(scope, snapshot, store.kv().scan(Get.prefix(scope.prefix())), leaseTimes));
            if (!found.missing().isEmpty() || !found.different().isEmpty() || record(stored, snapshot)) {
                return found;
            }
        }
        throw new MigrationException(
                "the copy wrote to v3 during each comparison; stop the writers of v2, and verify again");
    }

    /** Returns when each lease ends, counted from this call. It asks etcd later, and once for each lease. */
    private LongFunction<Duration> leaseTimesFromNow() {
        long start = System.nanoTime();
        Map<Long, Duration> known = new HashMap<>();
        return lease -> known.computeIfAbsent(
                lease, id -> SharedLeases.remaining(leases, id).plusNanos(System.nanoTime() - start));
    }

    /**
     * A copy that is behind can look equal if a key has got an earlier value again. This write makes it drop its old
     * changes and read a new snapshot.
     */
    private boolean record(Stored stored, Source.Snapshot snapshot) {
        Verified verified = new Verified(snapshot.indexes(), snapshot.ttls().directories());
        // A higher index in the state then shows that the copy has written what a root may not have had yet.
        State next = stored.state().at(snapshot.firstIndex(), stored.state().checksums());
        Put put = Put.of(store.verifiedKey(), verified.fields().toString());
        return store.commit(stored, next, List.of(), List.of(put)).isPresent();
    }
}
