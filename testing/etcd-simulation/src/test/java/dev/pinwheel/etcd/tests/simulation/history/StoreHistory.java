package dev.pinwheel.etcd.tests.simulation.history;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The changes that etcd actually committed, expressed in public API types. The clients' internal keys under
 * {@link #GUARDS} are excluded.
 */
public final class StoreHistory {

    /** The prefix of the clients' internal keys, such as the idempotency keys for exactly-once writes. */
    public static final String GUARDS = "pinwheel/";

    /** The cause of a change to the store. */
    public enum Origin {
        WRITE,
        REVOCATION,
        EXPIRY,
        OTHERS
    }

    /** A change of one key. The entry is empty after a deletion. */
    public record Change(long revision, String key, Optional<KeyValue> entry, Optional<KeyValue> previous) {

        public Optional<String> value() {
            return entry.map(KeyValue::value);
        }

        @Override
        public String toString() {
            return key + value().map(value -> "=" + value.strip()).orElse(" deleted") + " at revision " + revision;
        }
    }

    /** A committed log entry. {@code client} is empty if none of the clients under test sent it. */
    public record Entry(
            long revision, Duration time, Origin origin, String client, Duration sentAt, List<Change> changes) {

        public boolean onlyDeletes() {
            return !changes.isEmpty() && changes.stream().allMatch(change -> change.entry.isEmpty());
        }

        @Override
        public String toString() {
            return changes + " by " + origin + " " + client + ", sent at " + sentAt.toMillis() + " ms, applied at "
                    + time.toMillis() + " ms";
        }
    }

    /** The deletion of an internal key, such as the marker that blocks delayed writes to a closed session key. */
    public record GuardDeletion(long lease, long revision) {}

    /**
     * A lease that a client requested.
     *
     * @param renewals when the client sent the lease's grant and keep-alive requests
     */
    public record Granted(String client, Duration ttl, NavigableSet<Duration> renewals) {}

    public final List<GuardDeletion> guardDeletions = new ArrayList<>();

    private final List<Entry> entries;
    private final Map<Long, Entry> leaseEnds;
    private final NavigableMap<Duration, Long> compactions;
    private final NavigableMap<Long, SortedMap<String, KeyValue>> states = new TreeMap<>();
    private final Map<Bytes, List<Entry>> byValue = new HashMap<>();
    private final Map<String, StoreHistory> namespaces = new HashMap<>();

    // The requested leases, by ID. Only the simulated test bed populates this field and the next three.
    public final Map<Long, Granted> leases = new HashMap<>();

    /** For each expired lease, the time when etcd last renewed it. */
    public final Map<Long, Duration> lastRenewals = new HashMap<>();

    /** For each lease, when its grants and renewals were sent. Renewals that never reached a leader are excluded. */
    public final Map<Long, NavigableSet<Duration>> extensions = new HashMap<>();

    /** The keys under {@link #GUARDS} that still existed after all clients were closed. */
    public final List<KeyValue> remainingGuards = new ArrayList<>();

    /** Creates a history without compaction times. The last compaction is treated as having happened at time zero. */
    public StoreHistory(List<Entry> entries, Map<Long, Entry> leaseEnds, long compacted) {
        this(entries, leaseEnds, new TreeMap<>(Map.of(Duration.ZERO, compacted)));
    }

    public StoreHistory(List<Entry> entries, Map<Long, Entry> leaseEnds, NavigableMap<Duration, Long> compactions) {
        this.entries = entries;
        this.leaseEnds = leaseEnds;
        this.compactions = compactions;
        SortedMap<String, KeyValue> state = new TreeMap<>();
        states.put(-1L, new TreeMap<>());
        for (Entry entry : entries) {
            for (Change change : entry.changes) {
                state.compute(change.key, (_, _) -> change.entry.orElse(null));
                change.entry.ifPresent(put -> byValue.computeIfAbsent(put.valueBytes(), _ -> new ArrayList<>())
                        .add(entry));
            }
            states.put(entry.revision, new TreeMap<>(state));
        }
    }

    /** Returns the history of the keys in this namespace, with the namespace prefix removed. */
    public StoreHistory within(String namespace) {
        return namespaces.computeIfAbsent(
                namespace,
                prefix -> new StoreHistory(
                        entries.stream().map(entry -> strip(prefix, entry)).toList(), leaseEnds, compactions));
    }

    private static Entry strip(String prefix, Entry entry) {
        List<Change> changes = entry.changes.stream()
                .filter(change -> change.key.startsWith(prefix))
                .map(change -> {
                    String key = change.key.substring(prefix.length());
                    Function<KeyValue, KeyValue> rename = old -> new KeyValue(
                            Bytes.utf8(key),
                            old.valueBytes(),
                            old.createRevision(),
                            old.modRevision(),
                            old.version(),
                            old.leaseId());
                    return new Change(change.revision, key, change.entry.map(rename), change.previous.map(rename));
                })
                .toList();
        return new Entry(entry.revision, entry.time, entry.origin, entry.client, entry.sentAt, changes);
    }

    public List<Entry> entries() {
        return entries;
    }

    /**
     * Returns the log entries that the transaction may have produced. A single put is looked up by its value. For any
     * other transaction, this returns all entries.
     */
    public List<Entry> entriesThatMayBe(Txn txn) {
        boolean isPut = txn.conditions().isEmpty() && txn.thenBranch().size() == 1;
        return isPut && txn.thenBranch().get(0) instanceof Put put
                ? byValue.getOrDefault(put.valueBytes(), List.of())
                : entries;
    }

    public Stream<Change> changes() {
        return entries.stream().flatMap(entry -> entry.changes.stream());
    }

    public Entry entryOf(Change change) {
        return entries.stream()
                .filter(entry -> entry.revision == change.revision)
                .findFirst()
                .orElseThrow();
    }

    public SortedMap<String, KeyValue> at(long revision) {
        return states.floorEntry(revision).getValue();
    }

    public List<KeyValue> at(long revision, KeyRange range) {
        return at(revision).tailMap(range.start().utf8()).values().stream()
                .takeWhile(entry -> range.contains(entry.keyBytes()))
                .toList();
    }

    /** Returns one revision for each state of the store from {@code first} to {@code last}, inclusive. */
    public LongStream between(long first, long last) {
        return first > last
                ? LongStream.empty()
                : LongStream.concat(
                        LongStream.of(first),
                        states.subMap(first, false, last, true).keySet().stream()
                                .mapToLong(r -> r));
    }

    /** Returns the contenders for a lock or election, oldest first. */
    public List<KeyValue> queue(long revision, String name) {
        return at(revision, KeyRange.prefix(name + "/")).stream()
                .filter(entry -> entry.leaseId() != 0)
                .sorted(Comparator.comparingLong(KeyValue::createRevision))
                .toList();
    }

    /** Returns whether any contender's key expired or was changed by an external client during the interval. */
    public boolean hasLostContender(Moment from, Moment to) {
        return entries.stream()
                .filter(entry -> entry.origin == Origin.OTHERS || entry.origin == Origin.EXPIRY)
                .filter(entry -> entry.revision > from.revision() && entry.revision <= to.revision())
                .flatMap(entry -> entry.changes.stream())
                .anyMatch(change -> change.previous.filter(Keys::isQueued).isPresent());
    }

    /** Returns whether a contender's key was overwritten, leaving it without a lease during the interval. */
    public boolean hasOverwrittenContender(Moment from, Moment to) {
        return changes()
                .filter(change -> change.revision <= to.revision()
                        && change.previous.filter(Keys::isQueued).isPresent())
                .filter(change -> change.entry.filter(key -> key.leaseId() == 0).isPresent())
                .anyMatch(change -> change.revision >= from.revision()
                        || at(from.revision()).containsKey(change.key));
    }

    public Optional<Granted> lease(long id) {
        return Optional.ofNullable(leases.get(id));
    }

    /** Returns true unless the lease is known to belong to a different client. */
    public boolean mayBeLeaseOf(String client, long id) {
        return lease(id).map(lease -> lease.client.equals(client)).orElse(true);
    }

    /** Returns whether one of the client's leases expired or was revoked externally during the interval. */
    public boolean hasLostLease(String client, Duration from, Duration to) {
        return leaseEnds.keySet().stream()
                .filter(id -> mayBeLeaseOf(client, id))
                .map(leaseEnds::get)
                .filter(end -> end.origin == Origin.OTHERS || end.origin == Origin.EXPIRY)
                .anyMatch(end -> end.time.compareTo(from) >= 0 && end.time.compareTo(to) <= 0);
    }

    /** Returns the store's revision just before the given time. */
    public long revisionBefore(Duration time) {
        return entries.stream()
                .filter(entry -> entry.time.compareTo(time) < 0)
                .mapToLong(Entry::revision)
                .max()
                .orElse(0);
    }

    /** Returns any key that was created at the given revision. */
    public Optional<KeyValue> keyCreatedAt(long revision) {
        return at(revision).values().stream()
                .filter(key -> key.createRevision() == revision)
                .findFirst();
    }

    public Optional<Entry> endOfLease(long id) {
        return Optional.ofNullable(leaseEnds.get(id));
    }

    /** Returns the log entry that deleted the key with this create revision. */
    public Optional<Entry> endOfKey(long createRevision) {
        return changes()
                .filter(change ->
                        change.entry.isEmpty() && change.previous.orElseThrow().createRevision() == createRevision)
                .findFirst()
                .map(this::entryOf);
    }

    /** Returns the store's compaction revision at the given moment, or 0 if it had not been compacted yet. */
    public long compactedAt(Moment moment) {
        return Optional.ofNullable(compactions.floorEntry(moment.time()))
                .map(Map.Entry::getValue)
                .orElse(0L);
    }
}
