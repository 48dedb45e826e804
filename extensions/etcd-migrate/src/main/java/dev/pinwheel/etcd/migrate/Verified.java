package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The stored record of the last comparison that found the v2 keys in v3. Every later version must read it.
 *
 * @param indexes the v2 index at which each root was compared
 * @param expiring the directories that had a TTL. Removing a directory's TTL does not change its keys' indexes, so they
 *     would otherwise appear to be verified
 */
record Verified(Map<String, Long> indexes, Set<String> expiring) {

    static Verified parse(KeyValue stored) {
        return Fields.parse(
                stored, fields -> new Verified(fields.numbers("compared"), Set.copyOf(fields.all("expiring"))));
    }

    Fields fields() {
        Fields fields = new Fields();
        new TreeMap<>(indexes).forEach((root, index) -> fields.add("compared", root + ":" + index));
        new TreeSet<>(expiring).forEach(directory -> fields.add("expiring", directory));
        return fields;
    }

    long firstIndex() {
        return indexes.values().stream().min(Long::compare).orElse(0L);
    }

    /** Returns whether the comparison included this node, and the node has not changed since. */
    boolean covers(Node node) {
        String root = indexes.keySet().stream()
                .filter(path -> (node.key() + "/").startsWith(Scope.below(path)))
                .max(Comparator.comparingInt(String::length))
                .orElse("");
        boolean wasVisible = node.key().indexOf("/_", root.equals("/") ? 0 : root.length()) < 0;
        return wasVisible
                && node.modifiedIndex() <= indexes.getOrDefault(root, -1L)
                && Scope.parents(node.key()).stream().noneMatch(expiring::contains);
    }
}
