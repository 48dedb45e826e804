package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Detects duplicate keys in a transaction: a key may not be put twice, or both put and deleted.
 *
 * <p>Like etcd, it misses two cases: an open-ended range deletion, and a deletion that follows a put in nested
 * transactions.
 */
final class ChangedKeys {
    private final Set<Bytes> puts = new HashSet<>();
    /**
     * Maps the start of each deleted range to its end. Overlapping ranges are merged, so that lookups stay fast in
     * large transactions.
     */
    private final NavigableMap<Bytes, Bytes> deletions = new TreeMap<>();

    private ChangedKeys() {}

    static void check(List<TxnOperation<?>> operations) throws RequestException {
        of(operations);
    }

    private static ChangedKeys of(List<TxnOperation<?>> operations) throws RequestException {
        ChangedKeys keys = new ChangedKeys();
        for (TxnOperation<?> operation : operations) {
            if (operation instanceof DeleteRange deletion) {
                keys.delete(
                        deletion.key(),
                        deletion.rangeEnd().isEmpty()
                                ? Interval.of(deletion.key(), Bytes.EMPTY).end()
                                : deletion.rangeEnd());
            }
        }
        for (TxnOperation<?> operation : operations) {
            if (operation instanceof Transaction nested) {
                keys.addEither(of(nested.success()), of(nested.failure()));
            }
        }
        for (TxnOperation<?> operation : operations) {
            if (operation instanceof Put put) {
                keys.put(put.key());
            }
        }
        return keys;
    }

    private void addEither(ChangedKeys success, ChangedKeys failure) throws RequestException {
        for (Bytes key : success.puts) {
            put(key);
        }
        for (Bytes key : failure.puts) {
            if (!success.puts.contains(key)) {
                put(key);
            }
        }
        success.deletions.forEach(this::delete);
        failure.deletions.forEach(this::delete);
    }

    private void put(Bytes key) throws RequestException {
        Map.Entry<Bytes, Bytes> deletion = deletions.floorEntry(key);
        if (!puts.add(key) || (deletion != null && key.compareTo(deletion.getValue()) < 0)) {
            throw new RequestException(RequestError.DUPLICATE_KEY);
        }
    }

    private void delete(Bytes start, Bytes end) {
        if (start.compareTo(end) >= 0) {
            return;
        }
        Map.Entry<Bytes, Bytes> before = deletions.floorEntry(start);
        Bytes first = before != null && before.getValue().compareTo(start) >= 0 ? before.getKey() : start;
        NavigableMap<Bytes, Bytes> joined = deletions.subMap(first, true, end, true);
        Bytes last = joined.isEmpty() || joined.lastEntry().getValue().compareTo(end) < 0
                ? end
                : joined.lastEntry().getValue();
        joined.clear();
        deletions.put(first, last);
    }
}
