package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.lease.Leases;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The keys under the v3 prefix, without their values. Their checksums show whether another program has written or
 * deleted a key, even after a compaction.
 */
record Inventory(NavigableMap<Bytes, Entry> entries, Map<Long, Long> checksums) {

    /** One key. {@code lease} is 0 unless the key is attached to one of the copy's leases. */
    record Entry(long hash, long lease, long created, long revision) {}

    static Inventory scan(Kv kv, State state) {
        Inventory found = new Inventory(new TreeMap<>(), new HashMap<>());
        for (KeyValue key : kv.scan(Get.prefix(state.scope().prefix()))) {
            long hash = State.hash(key.keyBytes(), key.valueBytes(), key.leaseId());
            long lease = state.checksums().containsKey(key.leaseId()) ? key.leaseId() : 0;
            found.entries.put(key.keyBytes(), new Entry(hash, lease, key.createRevision(), key.modRevision()));
            add(found.checksums, lease, hash);
        }
        return found;
    }

    static void add(Map<Long, Long> checksums, long lease, long hash) {
        checksums.merge(lease, hash, Long::sum);
        checksums.remove(lease, 0L);
    }

    /** Returns whether the keys are as the copy left them, except for those whose lease has ended. */
    boolean matches(State state, Leases leases) {
        Map<Long, Long> expected = new HashMap<>(state.checksums());
        expected.keySet()
                .removeIf(lease -> lease != 0
                        && !checksums.containsKey(lease)
                        && SharedLeases.remaining(leases, lease).toSeconds() <= 0);
        return expected.equals(checksums);
    }
}
