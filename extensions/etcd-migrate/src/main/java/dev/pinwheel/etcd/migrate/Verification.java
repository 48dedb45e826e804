package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.migrate.StateStore.Stored;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Leases;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * Compares both sides, and records which keys may be deleted from v2.
 *
 * <p>Keys keep expiring after the writers have stopped, so a difference in a key with a TTL is dropped once that key is
 * seen to be gone. This cannot lose data, because {@link SourceDeletion} never deletes a key that had a TTL when it was
 * compared.
 */
record Verification(EtcdV2Client v2, Leases leases, StateStore store) {
    private static final int ATTEMPTS = 3;

    /** How long a running copy gets to delete an expired key. It covers the failover of a v2 watch. */
    private static final Duration MAX_COPY_LAG = Duration.ofSeconds(5);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** One pass over both sides. {@code stored} is the state at the v3 revision that was compared. */
    private record Pass(Comparison found, Stored stored, Verified verified) {}

    Comparison run() {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Stored before = store.require();
            Source source = new Source(v2, before.state().scope().plus(store.scope()), store.retry());
            long start = System.nanoTime();
            Pass pass = compare(source, before.state());
            // The copy may be busy with a snapshot, which takes about as long as this pass did.
            Duration copyLag = MAX_COPY_LAG.plusNanos(System.nanoTime() - start);
            Set<String> goneFromV3 = awaitGoneFromV3(pass.found().expiringInV3(), copyLag);
            Set<String> goneFromV2 = goneFromV2(pass.found().expiringInV2(), source, before.state());
            Comparison found = pass.found().without(goneFromV2, goneFromV3);
            if (!found.missing().isEmpty() || !found.different().isEmpty() || record(before, pass)) {
                return found;
            }
        }
        throw new MigrationException(
                "the copy wrote to v3 during every verification attempt. Stop all writes to v2, then verify again");
    }

    /**
     * Runs one pass. The result does not reference the snapshot, so that a second read of v2 does not need a larger
     * heap.
     */
    private Pass compare(Source source, State state) {
        LongFunction<Duration> leaseTimes = leaseTimesFromNow();
        Source.Snapshot snapshot = source.snapshot(state);
        Verified verified = new Verified(snapshot.indexes(), snapshot.ttls().directories());
        return store.retry().get(() -> {
            Get.Result current = store.kv().get(Get.key(StateStore.stateKey(store.scope())));
            Stored stored = current.first().map(store::parse).orElseThrow(store::noSuchCopy);
            Get keys = Get.prefix(store.scope().prefix()).atRevision(current.revision());
            Comparison found =
                    new Comparison(source.scope(), snapshot, store.kv().scan(keys), leaseTimes, stored.state());
            return new Pass(found, stored, verified);
        });
    }

    /**
     * Returns a function that gives a lease's remaining TTL as of this call. It queries etcd lazily, once per lease.
     */
    private LongFunction<Duration> leaseTimesFromNow() {
        long start = System.nanoTime();
        Map<Long, Duration> known = new HashMap<>();
        return lease -> known.computeIfAbsent(
                lease, id -> SharedLeases.remaining(leases, id).plusNanos(System.nanoTime() - start));
    }

    /** Asks v2 instead of calculating which keys have expired, because a TTL may have been refreshed or removed. */
    private static Set<String> goneFromV2(Set<String> paths, Source source, State state) {
        Set<String> gone = new HashSet<>(paths);
        if (!gone.isEmpty()) {
            gone.removeAll(source.snapshot(state).nodes().keySet());
        }
        return gone;
    }

    /** Waits for the copy to delete these v3 keys, and returns the ones that are gone in time. */
    private Set<String> awaitGoneFromV3(Set<String> keys, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        Set<String> gone = Set.of();
        while (gone.size() < keys.size() && System.nanoTime() - deadline < 0) {
            Retry.pause(POLL_INTERVAL);
            gone = store.retry().get(() -> goneFromV3(keys));
        }
        return gone;
    }

    private Set<String> goneFromV3(Set<String> keys) {
        Set<String> gone = new HashSet<>(keys);
        store.kv()
                .scan(Get.prefix(store.scope().prefix()).keysOnly())
                .forEach(key -> gone.remove(Comparison.nameOf(key)));
        return gone;
    }

    /**
     * Stores the result, or returns false if the copy's writes have invalidated it.
     *
     * <p>A lagging copy can look up to date if a key has returned to an earlier value. Writing the state makes that
     * copy drop its pending changes and read a new snapshot.
     */
    private boolean record(Stored before, Pass pass) {
        if (!isSameExceptForLeasedKeys(before, pass.stored())) {
            return false;
        }
        Put put = Put.of(store.verifiedKey(), pass.verified().fields().toString());
        for (Stored now = pass.stored(); isSameExceptForLeasedKeys(pass.stored(), now); now = store.require()) {
            // Advance the state to the oldest compared index. If SourceDeletion finds a higher index, the copy may have
            // applied changes that the comparison did not see.
            State next =
                    now.state().at(pass.verified().firstIndex(), now.state().checksums());
            if (store.commit(now, next, List.of(), List.of(put)).isPresent()) {
                return true;
            }
        }
        return false;
    }

    private static boolean isSameExceptForLeasedKeys(Stored earlier, Stored later) {
        if (!earlier.state().scope().copiesTtl()) {
            return earlier.revision() == later.revision();
        }
        return earlier.created() == later.created()
                && Objects.equals(
                        earlier.state().checksums().get(0L),
                        later.state().checksums().get(0L));
    }
}
