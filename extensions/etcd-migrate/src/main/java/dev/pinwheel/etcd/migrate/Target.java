package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.migrate.Inventory.Entry;
import dev.pinwheel.etcd.migrate.StateStore.Stored;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.Put;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * Writes to v3 in batches. Each write is conditional on the key being unchanged since the copy last saw it. Not
 * thread-safe.
 */
final class Target {
    /** etcd allows 128 operations by default, and the state takes one. */
    private static final int BATCH_KEYS = 127;

    private static final int BATCH_BYTES = 512 * 1024;

    /** Thrown when v3 no longer matches this target's cached view. The caller must create a new {@code Target}. */
    static final class StaleException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** A put or a delete. For a delete, {@code hash} is 0. */
    private record Write(Bytes key, Operation operation, long hash, long lease) {}

    private final StateStore store;
    private final NavigableMap<Bytes, Entry> entries;
    private final AtomicReference<Progress> progress;
    private final Map<Bytes, Write> batch = new LinkedHashMap<>();
    private final Set<Bytes> foreign = new HashSet<>();
    private boolean knowsForeignKeys;
    private long foreignChecksum;
    private Stored stored;
    private long batchBytes;
    private long index;

    Target(StateStore store, Ownership.Claim claim, AtomicReference<Progress> progress) {
        this.store = store;
        this.stored = claim.stored();
        this.entries = claim.entries();
        this.progress = progress;
    }

    State state() {
        return stored.state();
    }

    /**
     * Finds the keys that the copy did not write, on the first call only. Call this before any write.
     *
     * @param wanted the v3 names of the snapshot's keys to be copied
     */
    void findForeignKeys(Stream<String> wanted) {
        if (!knowsForeignKeys) {
            foreign.addAll(new ForeignKeys(entries, stored.created())
                    .find(state().foreign(), wanted.map(Bytes::utf8))
                    .orElseThrow(state()::changedByAnother));
            foreignChecksum = ForeignKeys.checksum(foreign, entries);
            knowsForeignKeys = true;
        }
    }

    /** Records the v2 index that subsequent writes reflect. */
    void advanceTo(long newIndex) {
        index = Math.max(index, newIndex);
    }

    /** Returns the keys with this prefix that the copy has written. */
    List<String> copiedKeys(String prefix) {
        flush();
        KeyRange range = KeyRange.prefix(prefix);
        return entries.subMap(range.start(), range.end()).keySet().stream()
                .filter(key -> copied(key).isPresent())
                .map(Bytes::utf8)
                .toList();
    }

    boolean hasPermanentKeys() {
        return entries.keySet().stream().flatMap(key -> copied(key).stream()).anyMatch(entry -> entry.lease() == 0);
    }

    /** Writes a key, unless the copy has already written it with the same value and lease. */
    void put(String name, String text, long lease) {
        Bytes key = Bytes.utf8(name);
        Bytes value = Bytes.utf8(text);
        long hash = State.hash(key, value, lease);
        if (batch.containsKey(key)
                || copied(key).filter(entry -> entry.hash() == hash).isEmpty()) {
            Put put = Put.of(key, value);
            add(new Write(key, lease == 0 ? put : put.withLease(lease), hash, lease), value.length());
        }
    }

    /** Deletes a key if the copy has written it. */
    void delete(String name) {
        Bytes key = Bytes.utf8(name);
        if (batch.containsKey(key) || copied(key).isPresent()) {
            add(new Write(key, Delete.key(name), 0, 0), 0);
        }
    }

    void flush() {
        if (!batch.isEmpty()) {
            commitOrSplit(List.copyOf(batch.values()));
            batch.clear();
            batchBytes = 0;
        }
    }

    private Optional<Entry> copied(Bytes key) {
        return Optional.ofNullable(entries.get(key)).filter(_ -> !foreign.contains(key));
    }

    private void add(Write write, int valueBytes) {
        long bytes = 2L * write.key().length() + valueBytes; // The key is also sent in the condition.
        if (batch.containsKey(write.key()) || batch.size() == BATCH_KEYS || batchBytes + bytes > BATCH_BYTES) {
            flush();
        }
        batch.put(write.key(), write);
        batchBytes += bytes;
    }

    private void commitOrSplit(List<Write> writes) {
        try {
            commit(writes);
        } catch (RefusedException refused) {
            if (SharedLeases.isGone(refused)) {
                throw new StaleException();
            }
            if (refused.reason() != RefusedException.Reason.TOO_LARGE) {
                throw refused;
            }
            if (writes.size() == 1) {
                throw new MigrationException(
                        "the value of " + writes.get(0).key().utf8()
                                + " is too large for v3. Raise --max-request-bytes on the v3 members or"
                                + " shorten the value, then restart the copy",
                        refused);
            }
            commitOrSplit(writes.subList(0, writes.size() / 2));
            commitOrSplit(writes.subList(writes.size() / 2, writes.size()));
        }
    }

    private void commit(List<Write> writes) {
        Map<Long, Long> checksums = new HashMap<>(state().checksums());
        List<Condition> conditions = new ArrayList<>();
        long foreignLeft = foreignChecksum;
        for (Write write : writes) {
            Entry before = entries.getOrDefault(write.key(), new Entry(0, 0, 0, 0));
            foreignLeft -= foreign.contains(write.key()) ? before.hash() : 0;
            conditions.add(Condition.modRevision(KeyRange.key(write.key())).is(before.revision()));
            Inventory.add(checksums, before.lease(), -before.hash());
            Inventory.add(checksums, write.lease(), write.hash());
        }
        List<Operation> operations = writes.stream().map(Write::operation).toList();
        stored = store.commit(stored, state().at(index, checksums).withForeign(foreignLeft), conditions, operations)
                .orElseThrow(StaleException::new);
        foreignChecksum = foreignLeft;
        for (Write write : writes) {
            foreign.remove(write.key());
            if (write.operation() instanceof Put) {
                long created = entries.containsKey(write.key())
                        ? entries.get(write.key()).created()
                        : stored.revision();
                entries.put(write.key(), new Entry(write.hash(), write.lease(), created, stored.revision()));
            } else {
                entries.remove(write.key());
            }
        }
        long puts = operations.stream().filter(Put.class::isInstance).count();
        progress.updateAndGet(now -> now.plus(puts, writes.size() - puts));
    }
}
