package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.v3.kv.KeyValue;

/** Where a contender stands in a queue. */
sealed interface QueuePlace {

    /** The contender's key exists. */
    sealed interface Entered extends QueuePlace {

        /** Returns the revision at which the contender has entered the queue, which is its fencing token. */
        long entered();

        /** Returns the revision of the store when this was true. */
        long revision();
    }

    /** The contender holds the lock. */
    record First(long entered, long revision) implements Entered {}

    /** Others may be before the contender. */
    record Waiting(long entered, long revision) implements Entered {}

    /** The contender waits for one before it. */
    record Behind(KeyValue predecessor, long entered, long revision) implements Entered {}

    /** The contender's key does not exist: its lease has ended, or another client has deleted the key. */
    record Gone() implements QueuePlace {}

    /** A key that belongs to no contender is before this one, and may stay there for ever. */
    record Blocked(KeyValue foreign) implements QueuePlace {}
}
