package dev.pinwheel.etcd.internal.v3.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A client's managed leases, indexed by lease ID. An ID has one {@link ManagedLease} for each of its handles, and each
 * {@code keepAlive} adds a handle. The returned lists are copies. Thread-safe.
 */
final class LeasesById {
    @GuardedBy("this")
    private final Map<Long, List<ManagedLease>> byId = new LinkedHashMap<>();

    synchronized void add(ManagedLease handle) {
        byId.computeIfAbsent(handle.id(), _ -> new ArrayList<>(1)).add(handle);
    }

    synchronized void remove(ManagedLease handle) {
        List<ManagedLease> handles = byId.get(handle.id());
        if (handles != null && handles.remove(handle) && handles.isEmpty()) {
            byId.remove(handle.id());
        }
    }

    synchronized boolean contains(ManagedLease handle) {
        return byId.getOrDefault(handle.id(), List.of()).contains(handle);
    }

    synchronized List<ManagedLease> withId(long id) {
        return List.copyOf(byId.getOrDefault(id, List.of()));
    }

    synchronized List<ManagedLease> all() {
        return byId.values().stream().flatMap(List::stream).toList();
    }
}
