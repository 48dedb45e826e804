package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Get.SortKey;
import dev.pinwheel.etcd.v3.kv.Get.SortOrder;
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
 * <p>Data below the name of an election does not disturb it. Below the name of a lock it is a mistake, which is
 * reported: contenders of other programs would wait for it for ever.
 */
record LockQueue(Kind kind, String name) {
    /** How many keys to look at if the one directly before a candidate is data. */
    static final int MOST_DATA = 1000;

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
        return new LockQueue(Kind.LOCK, name);
    }

    static LockQueue election(String name) {
        return new LockQueue(Kind.ELECTION, name);
    }

    /** Returns the key of a contender. */
    String keyOf(long leaseId) {
        return prefix() + Long.toHexString(leaseId);
    }

    /** Enters the queue, unless an earlier attempt has done it. So it can be repeated. */
    Txn enter(long leaseId, Bytes value) {
        String key = keyOf(leaseId);
        return Txn.when(Condition.missing(key))
                .then(Put.of(key, value).withLease(leaseId), Get.key(key), oldest())
                .otherwise(Get.key(key), oldest());
    }

    /**
     * Looks for the contender directly before one that has entered the queue at a revision.
     *
     * @param keys how many keys before it to read
     */
    Txn look(long leaseId, long entered, int keys) {
        Get before = Get.prefix(prefix())
                .createdBetween(0, entered - 1)
                .sortBy(SortKey.CREATE_REVISION, SortOrder.DESCENDING)
                .limit(keys);
        return Txn.when().then(before, Get.key(keyOf(leaseId)), oldest());
    }

    /** Reads who is first. */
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

    /** Writes another value, if the contender is still in the queue. */
    Txn write(long leaseId, long entered, Bytes value) {
        String key = keyOf(leaseId);
        return Txn.when(Condition.createRevision(key).is(entered))
                .then(Put.of(key, value).withLease(leaseId));
    }

    /** Returns where the contender was after {@link #enter}. */
    Place entered(Txn.Result result) {
        List<KeyValue> found = lastEntries(result, 2);
        if (found.size() < 2) {
            return new Place.Gone();
        }
        KeyValue own = found.get(0);
        long revision = result.header().revision();
        return place(own, found.get(1), List.of(), revision)
                .orElseGet(() -> new Place.Waiting(own.createRevision(), revision));
    }

    /** Returns where the contender was in the response to {@link #look}. */
    Place looked(Txn.Result result, long entered, int keys) {
        List<KeyValue> before = result.get(0).entries();
        List<KeyValue> found = lastEntries(result, 2);
        if (found.size() < 2 || found.get(0).createRevision() != entered) {
            return new Place.Gone();
        }
        long revision = result.header().revision();
        return place(found.get(0), found.get(1), before, revision)
                .or(() -> before.stream()
                        .filter(this::isContender)
                        .findFirst()
                        .map(predecessor -> new Place.Behind(predecessor, revision)))
                .orElseGet(() -> behindData(before, entered, keys, revision));
    }

    private static Place behindData(List<KeyValue> data, long entered, int keys, long revision) {
        if (data.size() < keys) {
            return new Place.First(entered, revision);
        }
        return keys < MOST_DATA ? new Place.Hidden() : new Place.Blocked(data.get(0));
    }

    private Optional<Place> place(KeyValue own, KeyValue oldest, List<KeyValue> before, long revision) {
        if (own.keyBytes().equals(oldest.keyBytes())) {
            return Optional.of(new Place.First(own.createRevision(), revision));
        }
        return Stream.concat(Stream.of(oldest), before.stream())
                .filter(entry -> kind == Kind.LOCK && !isContender(entry))
                .findFirst()
                .map(Place.Blocked::new);
    }

    private static List<KeyValue> lastEntries(Txn.Result result, int count) {
        int size = result.results().size();
        return Stream.iterate(size - count, i -> i < size, i -> i + 1)
                .flatMap(i -> result.get(i).first().stream())
                .toList();
    }

    /** Whether a key below the name belongs to a contender, and so disappears one day. */
    boolean isContender(KeyValue entry) {
        return entry.keyBytes().equals(Bytes.utf8(keyOf(entry.leaseId())));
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
