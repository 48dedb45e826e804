package dev.pinwheel.etcd.internal.v3.kv;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv.Transaction;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** A transaction that reads at a single revision and buffers its writes until the commit. Not thread-safe. */
final class BufferedTransaction implements Transaction {
    private final Function<Get, Get.Result> reader;
    private final Function<KeyRange, List<KeyRange>> withoutGuards;
    private final Map<Bytes, Optional<KeyValue>> reads = new LinkedHashMap<>();

    /** The ranges that were read. Their entries are in {@link #reads}. */
    private final Set<KeyRange> ranges = new LinkedHashSet<>();

    /** The last write of each key; empty for a deletion. */
    private final Map<Bytes, Optional<Put>> writes = new LinkedHashMap<>();

    /** The position shared by all reads. Its revision is 0 until the first read. */
    private WatchPosition position = new WatchPosition(ApiVersion.V3, "", 0);

    private volatile boolean isOver;

    BufferedTransaction(Function<Get, Get.Result> reader, Function<KeyRange, List<KeyRange>> withoutGuards) {
        this.reader = reader;
        this.withoutGuards = withoutGuards;
    }

    @Override
    public Optional<KeyValue> get(String key) {
        return get(Bytes.utf8(key));
    }

    @Override
    public Optional<KeyValue> get(Bytes key) {
        Optional<Put> written = writes.get(key);
        if (written != null) {
            return written.map(put -> new KeyValue(key, put.valueBytes(), 0, 0, 0, leaseAfter(put)));
        }
        return stored(key);
    }

    @Override
    public List<KeyValue> get(KeyRange range) {
        return withoutGuards.apply(requireNonNull(range, "range")).stream()
                .flatMap(part -> entriesOf(part).stream())
                .toList();
    }

    private List<KeyValue> entriesOf(KeyRange range) {
        if (!ranges.contains(range)) {
            Get.Result result = reader.apply(Get.range(range).atRevision(position.revision()));
            position = result.position();
            result.entries().forEach(entry -> reads.put(entry.keyBytes(), Optional.of(entry)));
            ranges.add(range);
        }
        return Stream.concat(reads.keySet().stream(), writes.keySet().stream())
                .filter(range::contains)
                .distinct()
                .sorted()
                .flatMap(key -> get(key).stream())
                .toList();
    }

    private long leaseAfter(Put put) {
        return put.keepsLease() ? stored(put.keyBytes()).map(KeyValue::leaseId).orElse(0L) : put.leaseId();
    }

    /** Returns a key's current value. Unlike {@link #get}, never reads a key that this transaction has written. */
    private Optional<Bytes> valueOf(Bytes key) {
        Optional<Put> written = writes.get(key);
        return written == null ? stored(key).map(KeyValue::valueBytes) : written.map(Put::valueBytes);
    }

    /** Returns the entry in etcd, ignoring this transaction's writes. */
    private Optional<KeyValue> stored(Bytes key) {
        Optional<KeyValue> known = reads.get(key);
        return known == null ? read(key) : known;
    }

    private Optional<KeyValue> read(Bytes key) {
        Get.Result result = reader.apply(Get.range(KeyRange.key(key)).atRevision(position.revision()));
        position = result.position();
        reads.put(key, result.first());
        return result.first();
    }

    @Override
    public Transaction put(String key, String value) {
        return put(key, Bytes.utf8(value));
    }

    @Override
    public Transaction put(String key, Bytes value) {
        Put put = Put.of(key, value);
        Optional<Put> written = writes.get(put.keyBytes());
        if (written != null) {
            return put(written.map(last -> withLeaseOf(last, put)).orElse(put));
        }
        return put(isExisting(put.keyBytes()) ? put.keepLease() : put);
    }

    private static Put withLeaseOf(Put last, Put put) {
        return last.keepsLease()
                ? put.keepLease()
                : last.ttl().map(put::withTtl).orElseGet(() -> put.withLease(last.leaseId()));
    }

    @Override
    public Transaction put(Put put) {
        requireRunning(put.keyBytes());
        return write(put.keyBytes(), Optional.of(put.keepsValue() || put.keepsLease() ? withKept(put) : put));
    }

    /**
     * Resolves {@code keepValue} and {@code keepLease} against this transaction's reads and buffered writes, so that
     * later reads see the result.
     */
    private Put withKept(Put put) {
        Bytes key = put.keyBytes();
        Optional<Put> last = writes.getOrDefault(key, Optional.of(put));
        if (last.isEmpty() && !put.keepsValue()) {
            return put; // Takes the place of the deletion, so the key keeps the lease that it has in etcd.
        }
        Optional<Bytes> value = put.keepsValue() ? valueOf(key) : Optional.of(put.valueBytes());
        if (last.isEmpty() || value.isEmpty()) {
            throw new RefusedException(
                    Reason.NOT_FOUND, put + " cannot keep the current value or lease: the key does not exist");
        }
        return withLeaseOf(put.keepsLease() ? last.get() : put, Put.of(key, value.get()));
    }

    @Override
    public Transaction delete(String key) {
        return delete(KeyRange.key(key).start());
    }

    @Override
    public Transaction delete(Bytes key) {
        Bytes deleted = KeyRange.key(key).start(); // Rejects an empty key.
        requireRunning(deleted);
        return write(deleted, Optional.empty());
    }

    private Transaction write(Bytes key, Optional<Put> put) {
        writes.put(key, put);
        return this;
    }

    private void requireRunning(Bytes key) {
        if (isOver) {
            throw new IllegalStateException("cannot write " + key
                    + ": the transaction is over. Write before the function passed to transact() returns");
        }
    }

    /** Runs the application's function, and rejects later writes, which would never be committed. */
    <T> T run(Function<Transaction, T> work) {
        try {
            return work.apply(this);
        } finally {
            isOver = true;
        }
    }

    private boolean isExisting(Bytes key) {
        return reads.getOrDefault(key, Optional.empty()).isPresent();
    }

    /**
     * Returns the start of the first range that was read, or else the first key. Rivals wait their turn under this key,
     * so it must not depend on a range's entries. A transaction without reads cannot conflict.
     */
    Optional<Bytes> firstRead() {
        return Stream.concat(ranges.stream().map(KeyRange::start), reads.keySet().stream())
                .findFirst();
    }

    boolean hasReadRange() {
        return !ranges.isEmpty();
    }

    /** Returns the position of all reads. */
    WatchPosition position() {
        return position;
    }

    boolean isReadOnly() {
        return writes.isEmpty();
    }

    /** Assigns a lease ID to each buffered put that has a TTL. */
    void lease(TimedKeys timed) {
        writes.replaceAll((_, put) -> put.map(timed::lease));
    }

    /** Returns a transaction that applies the buffered writes if nothing that was read has changed (K3.13). */
    Txn txn() {
        Stream<Condition> ofKeys = reads.entrySet().stream()
                .map(read -> read.getValue()
                        .map(Condition::unchanged)
                        .orElseGet(() -> Condition.missing(KeyRange.key(read.getKey()))));
        // A condition on a range detects new keys, but only a key's own condition detects its deletion.
        Stream<Condition> ofRanges =
                ranges.stream().map(range -> Condition.modRevision(range).lessThan(position.revision() + 1));
        Condition[] conditions = Stream.concat(ofKeys, ofRanges).toArray(Condition[]::new);
        Operation[] operations = writes.entrySet().stream()
                .map(write -> write.getValue()
                        .<Operation>map(put -> put)
                        .orElseGet(() -> Delete.range(KeyRange.key(write.getKey()))))
                .toArray(Operation[]::new);
        return Txn.when(conditions).then(operations);
    }

    /**
     * Returns the transaction as a write that can be repeated. Empty if it does not change any key that it has read.
     * Also empty if it has read a missing key or a range, whose condition can fail and become true again (K3.8).
     */
    Optional<ConditionalWrite> retrySafeWrite() {
        if (reads.containsValue(Optional.empty()) || hasReadRange()) {
            return Optional.empty();
        }
        return writes.entrySet().stream()
                .flatMap(write -> reads
                        .getOrDefault(write.getKey(), Optional.empty())
                        .map(read -> new ConditionalWrite(txn(), read, write.getValue()))
                        .stream())
                .findFirst();
    }
}
