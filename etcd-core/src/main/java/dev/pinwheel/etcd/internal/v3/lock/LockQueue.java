package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;

/**
 * The keys of a lock or an election. The layout matches Go's {@code concurrency} package: each contender has a key
 * {@code name/lease-id}, and the oldest one is first (L3).
 *
 * @param kind "lock" or "election", for messages
 */
record LockQueue(String kind, String name) {
    LockQueue {
        if (name.isEmpty()) {
            throw new IllegalArgumentException(kind + " name must not be empty");
        }
    }

    static LockQueue lock(String name) {
        return new LockQueue("lock", name);
    }

    static LockQueue election(String name) {
        return new LockQueue("election", name);
    }

    String prefix() {
        return name + "/";
    }

    /** Returns the key of a contender. */
    String keyOf(long leaseId) {
        return prefix() + Long.toHexString(leaseId);
    }

    /** Returns a range with the keys of all contenders. A hexadecimal lease id begins with 1 to 9, or a to f. */
    KeyRange contenders() {
        return KeyRange.between(prefix() + "1", prefix() + "g");
    }

    /** Returns whether a key belongs to a contender: it is attached to a lease, and named after that lease. */
    boolean isContender(KeyValue entry) {
        return entry.leaseId() != 0 && entry.keyBytes().equals(Bytes.utf8(keyOf(entry.leaseId())));
    }

    /** Returns the queue's name in messages, such as {@code lock "printer"}. */
    @Override
    public String toString() {
        return kind + " " + Bytes.utf8(name);
    }
}
