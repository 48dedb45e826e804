package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** A simple reference model of the v3 store. It keeps a full copy of the keys at each revision. */
final class ModelStore {
    private final NavigableMap<Long, NavigableMap<Bytes, KeyValue>> states = new TreeMap<>();
    private final List<KeyValue> changes = new ArrayList<>();

    ModelStore() {
        states.put(1L, new TreeMap<>());
    }

    long revision() {
        return states.lastKey();
    }

    /** Returns all keys at a revision. */
    List<KeyValue> at(long revision) {
        return List.copyOf(states.getOrDefault(revision, new TreeMap<>()).values());
    }

    Optional<KeyValue> at(long revision, Bytes key) {
        return Optional.ofNullable(
                states.getOrDefault(revision, new TreeMap<>()).get(key));
    }

    /** Returns the changes at or after the given revision. */
    List<KeyValue> changesFrom(long revision) {
        return changes.stream()
                .filter(change -> change.modRevision() >= revision)
                .toList();
    }

    void apply(TxnOperation<?> operation) {
        NavigableMap<Bytes, KeyValue> state = new TreeMap<>(states.lastEntry().getValue());
        int before = changes.size();
        apply(operation, state);
        if (changes.size() > before) {
            states.put(revision() + 1, state);
        }
    }

    private void apply(TxnOperation<?> operation, NavigableMap<Bytes, KeyValue> state) {
        long next = revision() + 1;
        switch (operation) {
            case Transaction transaction -> transaction.success().forEach(nested -> apply(nested, state));
            case Put put -> {
                Optional<KeyValue> old = Optional.ofNullable(state.get(put.key()));
                long created = old.map(KeyValue::createRevision).orElse(next);
                long version = old.map(KeyValue::version).orElse(0L) + 1;
                KeyValue changed = new KeyValue(put.key(), put.value(), created, next, version, put.lease());
                state.put(put.key(), changed);
                changes.add(changed);
            }
            case DeleteRange deletion -> {
                for (Bytes key : List.copyOf(state.keySet())) {
                    if (includes(deletion, key)) {
                        state.remove(key);
                        changes.add(KeyValue.deletion(key, next));
                    }
                }
            }
            case Range _ -> {}
        }
    }

    private static boolean includes(DeleteRange deletion, Bytes key) {
        if (deletion.rangeEnd().isEmpty()) {
            return key.equals(deletion.key());
        }
        return key.compareTo(deletion.key()) >= 0
                && (deletion.rangeEnd().equals(TestStore.NO_END) || key.compareTo(deletion.rangeEnd()) < 0);
    }
}
