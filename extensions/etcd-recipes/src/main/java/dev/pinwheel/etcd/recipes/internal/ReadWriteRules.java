package dev.pinwheel.etcd.recipes.internal;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.provider.QueueRules;
import dev.pinwheel.etcd.support.internal.LockKeys;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The read or write side of a read-write lock, with the keys {@code NAME/read/LEASE} and {@code NAME/write/LEASE}. A
 * contender holds the lock when no blocker is older than its key. The {@code RWMutex} of etcd's Go client uses the same
 * prefixes, but orders the keys by their mod revision. This class therefore never writes a key twice, which would move
 * it to the end of the queue for a Go client. The contenders of nested locks are blockers too (L3.9).
 *
 * @param prefix this side's key prefix
 */
record ReadWriteRules(String name, String prefix, List<KeyRange> blockers) implements QueueRules {
    /**
     * Matches the keys of contenders, after the lock's name. Ours end in a hexadecimal lease id, and those of Go's
     * client in a decimal timestamp. A key without {@code read/} or {@code write/} belongs to a plain lock of the same
     * name, and is treated as a writer.
     */
    private static final Pattern CONTENDER = Pattern.compile("(read/|write/)?[0-9a-f]+");

    static ReadWriteRules readers(String name) {
        return new ReadWriteRules(
                name,
                name + "/read/",
                List.of(KeyRange.between(name + "/", name + "/read/"), KeyRange.between(name + "/read0", name + "0")));
    }

    static ReadWriteRules writers(String name) {
        return new ReadWriteRules(name, name + "/write/", List.of(KeyRange.prefix(name + "/")));
    }

    @Override
    public Optional<Peek> peek() {
        return Optional.of(new Peek(
                Txn.when().then(newestBlockers(Long.MAX_VALUE)),
                found -> blocker(found).isPresent()));
    }

    @Override
    public Send enter(long lease, RandomGenerator random) {
        String key = StoredKeys.of(prefix, lease);
        // A restored backup may contain this lease's old key. Otherwise etcd stops at the first condition, so the
        // others
        // cost nothing.
        Txn enter = Txn.when(Stream.concat(
                                Stream.of(Condition.exists(key)),
                                blockers.stream().map(StoredKeys::readable))
                        .toList())
                .otherwise(newestBlockers(Long.MAX_VALUE))
                .otherwise(StoredKeys.put(key, lease));
        return new Send(
                enter,
                result -> result.succeeded()
                        ? new Gone()
                        : decide(new OwnKey(key, lease, result.header().revision()), result));
    }

    private Step decide(OwnKey own, Txn.Result result) {
        long revision = result.header().revision();
        Optional<KeyValue> blocker = blocker(result);
        if (blocker.isEmpty()) {
            return new Held(own, revision);
        }
        Send recheck = new Send(
                own.ifIntact().then(newestBlockers(own.created())),
                looked -> looked.succeeded() ? decide(own, looked) : new Gone());
        return new Wait(KeyRange.key(blocker.get().keyBytes()), own, revision, recheck);
    }

    private Get[] newestBlockers(long before) {
        return blockers.stream()
                .map(range -> StoredKeys.newest(range, before, 1))
                .toArray(Get[]::new);
    }

    private Optional<KeyValue> blocker(Txn.Result result) {
        return IntStream.range(0, blockers.size())
                .boxed()
                .flatMap(index -> result.get(index).first().stream())
                .map(this::requireContender)
                .max(Comparator.comparingLong(KeyValue::createRevision));
    }

    private KeyValue requireContender(KeyValue entry) {
        boolean isOwnContender = entry.leaseId() != 0
                && CONTENDER.matcher(StoredKeys.after(name + "/", entry)).matches();
        if (!isOwnContender && !LockKeys.isContenderOfAnyLock(entry)) {
            throw StoredKeys.foreign(this, entry);
        }
        return entry;
    }

    @Override
    public String toString() {
        return "read-write lock " + Bytes.utf8(name);
    }
}
