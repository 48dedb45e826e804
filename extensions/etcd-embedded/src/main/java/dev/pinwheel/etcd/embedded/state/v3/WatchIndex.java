package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the watches that cover a key without scanning thousands of them. Each watch is indexed by the common prefix of
 * its range, which for a single-key watch is the key itself.
 */
final class WatchIndex {
    private final Map<Bytes, Set<Watch>> byPrefix = new HashMap<>();
    private final NavigableMap<Integer, Integer> prefixesByLength = new TreeMap<>();

    void add(Watch watch) {
        byPrefix.computeIfAbsent(watch.interval().commonPrefix(), prefix -> {
                    prefixesByLength.merge(prefix.length(), 1, Integer::sum);
                    return new LinkedHashSet<>();
                })
                .add(watch);
    }

    void remove(Watch watch) {
        Bytes prefix = watch.interval().commonPrefix();
        Set<Watch> watches = byPrefix.getOrDefault(prefix, Set.of());
        if (watches.contains(watch) && watches.remove(watch) && watches.isEmpty()) {
            byPrefix.remove(prefix);
            prefixesByLength.computeIfPresent(prefix.length(), (_, count) -> count == 1 ? null : count - 1);
        }
    }

    List<Watch> find(Bytes key) {
        List<Watch> found = new ArrayList<>();
        for (int length : prefixesByLength.headMap(key.length(), true).keySet()) {
            for (Watch watch : byPrefix.getOrDefault(key.prefix(length), Set.of())) {
                if (watch.includes(key)) {
                    found.add(watch);
                }
            }
        }
        return found;
    }

    /** Removes and returns all watches. */
    List<Watch> clear() {
        List<Watch> all = byPrefix.values().stream().flatMap(Set::stream).toList();
        byPrefix.clear();
        prefixesByLength.clear();
        return all;
    }
}
