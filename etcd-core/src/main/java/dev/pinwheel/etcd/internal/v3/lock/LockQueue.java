package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Get.SortKey;
import dev.pinwheel.etcd.v3.kv.Get.SortOrder;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The queue of a lock or an election: its requests, and what the responses mean. The format is that of Go's
 * {@code concurrency} package: each contender has a key {@code name/lease-id}, and the oldest one is first (L3).
 *
 * <p>Data below the name of an election does not disturb it; see {@link Candidates}. Below the name of a lock it is a
 * mistake, which is reported: contenders of other programs would wait for it for ever.
 *
 * @param heldKey the key of a holder that has come through the queue of a recipe
 */
record LockQueue(Kind kind, String name, Optional<String> heldKey) {
    /** What a queue is for. Messages call it so. */
    enum Kind {
        LOCK("lock"),
        ELECTION("election");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    LockQueue {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name of the " + kind + " is empty; give at least one character");
        }
    }

    private String prefix() {
        return name + "/";
    }

    static LockQueue lock(String name) {
        return new LockQueue(Kind.LOCK, name, Optional.empty());
    }

    static LockQueue election(String name) {
        return new LockQueue(Kind.ELECTION, name, Optional.empty());
    }

    /** Returns the queue of a recipe, which serves only to guard writes and to leave. */
    static LockQueue heldAt(String name, String key) {
        return new LockQueue(Kind.LOCK, name, Optional.of(key));
    }

    /** Returns the key of a contender. */
    String keyOf(long leaseId) {
        return heldKey.orElseGet(() -> prefix() + Long.toHexString(leaseId));
    }

    /** Returns a range with the keys of all contenders: their ids begin with a digit other than 0. */
    KeyRange contenders() {
        return KeyRange.between(prefix() + "1", prefix() + "g");
    }

    /** Enters the queue, unless an earlier attempt has done it. So it can be repeated. */
    Txn enter(long leaseId, Bytes value) {
        String key = keyOf(leaseId);
        Put put = Put.of(key, value).withLease(leaseId);
        Txn once = Txn.when(Condition.missing(key));
        if (kind == Kind.LOCK) {
            return once.then(newest(), oldest(), put).otherwise(Get.key(key), oldest());
        }
        Get any = Get.range(contenders()).limit(1);
        return once.then(put, Get.key(key), any).otherwise(Get.key(key), any);
    }

    /** Looks for the contender of a lock directly before one that has entered the queue at a revision. */
    Get[] look(long leaseId, long entered) {
        return new Get[] {newest().createdBetween(0, entered - 1), Get.key(keyOf(leaseId)), oldest()};
    }

    private Get newest() {
        return Get.prefix(prefix())
                .sortBy(SortKey.CREATE_REVISION, SortOrder.DESCENDING)
                .limit(1);
    }

    /** Reads who holds a lock. */
    Get oldest() {
        return Get.prefix(prefix())
                .sortBy(SortKey.CREATE_REVISION, SortOrder.ASCENDING)
                .limit(1);
    }

    /** Leaves the queue, if the contender is still in it. */
    Txn leave(long leaseId, long entered) {
        String key = keyOf(leaseId);
        return Txn.when(Condition.createRevision(key).is(entered)).then(Delete.key(key));
    }

    /** Writes another value, if the contender's key was last modified at this revision. Reads the key otherwise. */
    Txn write(long leaseId, long entered, long modified, Bytes value) {
        String key = keyOf(leaseId);
        return Txn.when(
                        Condition.createRevision(key).is(entered),
                        Condition.modRevision(key).is(modified))
                .then(Put.of(key, value).withLease(leaseId))
                .otherwise(Get.key(key));
    }

    /** Returns where the contender was after {@link #enter}. */
    QueuePlace entered(Txn.Result result) {
        long revision = result.header().revision();
        if (kind == Kind.LOCK && result.succeeded()) {
            return place(result.get(0).first(), result.get(1).first(), revision, revision);
        }
        List<KeyValue> found = lastEntries(result, 2);
        if (found.size() < 2) {
            return new QueuePlace.Gone();
        }
        KeyValue own = found.get(0);
        QueuePlace waiting = new QueuePlace.Waiting(own.createRevision(), revision);
        if (kind == Kind.LOCK) {
            KeyValue oldest = found.get(1);
            if (own.keyBytes().equals(oldest.keyBytes())) {
                return new QueuePlace.First(own.createRevision(), revision);
            }
            return isContender(oldest) ? waiting : new QueuePlace.Blocked(oldest);
        }
        boolean isAlone = own.equals(found.get(1))
                && !result.get(result.results().size() - 1).hasMore();
        return isAlone ? new QueuePlace.First(own.createRevision(), revision) : waiting;
    }

    /** Returns where the contender was in the response to {@link #look}. */
    QueuePlace looked(Txn.Result result, long entered) {
        List<KeyValue> found = lastEntries(result, 2);
        if (found.size() < 2 || found.get(0).createRevision() != entered) {
            return new QueuePlace.Gone();
        }
        return place(
                result.get(0).first(),
                result.get(2).first(),
                entered,
                result.header().revision());
    }

    private QueuePlace place(Optional<KeyValue> before, Optional<KeyValue> oldest, long entered, long revision) {
        if (before.isEmpty()) {
            return new QueuePlace.First(entered, revision);
        }
        return Stream.concat(oldest.stream(), before.stream())
                .filter(entry -> !isContender(entry))
                .findFirst()
                .<QueuePlace>map(QueuePlace.Blocked::new)
                .orElseGet(() -> new QueuePlace.Behind(before.get(), entered, revision));
    }

    private static List<KeyValue> lastEntries(Txn.Result result, int count) {
        int size = result.results().size();
        return Stream.iterate(size - count, i -> i < size, i -> i + 1)
                .flatMap(i -> result.get(i).first().stream())
                .toList();
    }

    /** Whether a key below the name belongs to a contender, and so disappears one day. */
    boolean isContender(KeyValue entry) {
        return entry.leaseId() != 0 && entry.keyBytes().equals(Bytes.utf8(keyOf(entry.leaseId())));
    }

    /** Returns the exception for a queue that does not move. */
    RefusedException blockedBy(KeyValue foreign) {
        return new RefusedException(
                Reason.ALREADY_EXISTS,
                this + " cannot be acquired, because of the key " + foreign.keyBytes() + ": all keys below \""
                        + prefix() + "\" must belong to the " + kind + "; choose another name, or delete the key");
    }

    /** Returns how messages call the queue, such as {@code lock "printer"}. */
    @Override
    public String toString() {
        return kind + " " + Bytes.utf8(name);
    }
}
