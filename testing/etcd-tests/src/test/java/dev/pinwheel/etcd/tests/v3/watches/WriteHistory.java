package dev.pinwheel.etcd.tests.v3.watches;

import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/**
 * The history of one key range, built from write responses so that it survives compaction. Any thread may add changes,
 * but the checks must run on one thread afterwards.
 */
final class WriteHistory {
    /** A put or delete of one key. */
    record Change(String key, long revision, boolean isDelete) {
        static Change of(WatchEvent event) {
            return switch (event) {
                case WatchEvent.Put put -> new Change(put.key(), put.entry().modRevision(), false);
                case WatchEvent.Delete delete -> new Change(delete.key(), delete.revision(), true);
                case WatchEvent.Snapshot _ -> throw new IllegalArgumentException("a snapshot is not a change");
            };
        }
    }

    private final NavigableMap<Long, List<Change>> changes = new ConcurrentSkipListMap<>();

    /** Maps each store revision to the keys that existed at that point and their mod revisions. */
    private final NavigableMap<Long, Map<String, Long>> states = new TreeMap<>();

    void add(Change... ofOneRevision) {
        changes.put(ofOneRevision[0].revision(), List.of(ofOneRevision));
    }

    /** Returns an error message unless the mirror's entries match the range at revision {@code awaited} or later. */
    Optional<String> checkMirror(List<KeyValue> entries, long awaited) {
        Map<String, Long> shown = revisions(entries);
        return states().tailMap(states().floorKey(awaited), true).containsValue(shown)
                ? Optional.empty()
                : Optional.of("a mirror shows " + shown + ", but revision " + awaited + " has " + stateAt(awaited));
    }

    /** Returns an error message unless the events match the changes made since revision {@code after}. */
    Optional<String> checkWatch(long after, List<WatchEvent> events) {
        long from = after;
        List<Change> delivered = new ArrayList<>();
        for (WatchEvent event : events) {
            if (event instanceof WatchEvent.Snapshot snapshot) {
                Optional<String> fault = checkChanges(from, delivered);
                from = snapshot.position().revision();
                if (fault.isPresent() || !revisions(snapshot.entries()).equals(stateAt(from))) {
                    return fault.or(() -> Optional.of("a wrong snapshot: " + snapshot));
                }
                delivered.clear();
            } else {
                delivered.add(Change.of(event));
            }
        }
        return checkChanges(from, delivered);
    }

    private Optional<String> checkChanges(long after, List<Change> delivered) {
        List<Change> due = changes.tailMap(after, false).values().stream()
                .flatMap(List::stream)
                .limit(delivered.size())
                .toList();
        return due.equals(delivered)
                ? Optional.empty()
                : Optional.of("a watch after " + after + " has delivered " + delivered + " instead of " + due);
    }

    private Map<String, Long> stateAt(long revision) {
        return states().floorEntry(revision).getValue();
    }

    private NavigableMap<Long, Map<String, Long>> states() {
        if (states.isEmpty()) {
            Map<String, Long> state = new TreeMap<>();
            states.put(0L, Map.of());
            changes.forEach((revision, all) -> {
                all.forEach(one -> state.compute(one.key(), (_, _) -> one.isDelete() ? null : revision));
                states.put(revision, Map.copyOf(state));
            });
        }
        return states;
    }

    private static Map<String, Long> revisions(List<KeyValue> entries) {
        return entries.stream().collect(Collectors.toMap(KeyValue::key, KeyValue::modRevision));
    }
}
