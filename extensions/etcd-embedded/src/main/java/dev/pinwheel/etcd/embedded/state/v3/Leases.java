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

    /** Returns the leases in the order of their grants, as etcd's leader lists those with one time to live. */
    List<Lease> all() {
        return all.values().stream().map(Entry::lease).toList();
    }

    /** Returns the keys of a lease in their order; none if there is no such lease. */
    List<Bytes> keysOf(long id) {
        return Optional.ofNullable(all.get(id)).stream()
                .flatMap(entry -> entry.keys().stream())
                .sorted()
                .toList();
    }

    /** Attaches a key to another lease; 0 means none. */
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
