package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The leases and the keys that are attached to them. */
final class Leases {
    private final Map<Long, Entry> all = new LinkedHashMap<>();

    private record Entry(Lease lease, Set<Bytes> keys) {}

    void add(Lease lease) {
        all.put(lease.id(), new Entry(lease, new HashSet<>()));
    }

    void remove(long id) {
        all.remove(id);
    }

    Optional<Lease> find(long id) {
        return Optional.ofNullable(all.get(id)).map(Entry::lease);
    }

    /**
     * Returns the leases in the order in which they were granted. etcd's leader sorts them by expiry, which gives the
     * same order for leases that have equal TTLs and were not renewed.
     */
    List<Lease> all() {
        return all.values().stream().map(Entry::lease).toList();
    }

    /** Returns a lease's keys in sorted order, or an empty list if the lease does not exist. */
    List<Bytes> keysOf(long id) {
        return Optional.ofNullable(all.get(id)).stream()
                .flatMap(entry -> entry.keys().stream())
                .sorted()
                .toList();
    }

    /** Moves a key from one lease to another. An ID of 0 means no lease. */
    void move(Bytes key, long from, long to) {
        if (from != to) {
            Optional.ofNullable(all.get(from)).ifPresent(entry -> entry.keys().remove(key));
            Optional.ofNullable(all.get(to)).ifPresent(entry -> entry.keys().add(key));
        }
    }

    Leases copy() {
        Leases copy = new Leases();
        all.forEach((id, entry) -> copy.all.put(id, new Entry(entry.lease(), new HashSet<>(entry.keys()))));
        return copy;
    }
}
