package dev.pinwheel.etcd.v3.watch;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.v3.kv.KeyValue;

/** A change to one key in a mirror. See {@link Mirror#onKeyChanges}. */
public sealed interface KeyChange {

    /** Returns the new entry; for a removal, the last one that the listener has received. */
    KeyValue entry();

    /**
     * Returns the key as a string.
     *
     * @throws IllegalStateException if it is not valid UTF-8; in that case, use {@link KeyValue#keyBytes()}
     */
    default String key() {
        return entry().key();
    }

    /** A key was created, or already existed when the listener was added. */
    record Added(KeyValue entry) implements KeyChange {

        public Added {
            requireNonNull(entry, "entry");
        }
    }

    /**
     * A key was written again, perhaps with the same value.
     *
     * @param previous the last entry that the listener has received
     */
    record Updated(KeyValue previous, KeyValue entry) implements KeyChange {

        public Updated {
            requireNonNull(previous, "previous");
            requireNonNull(entry, "entry");
        }
    }

    /** A key was deleted, or its lease has ended. */
    record Removed(KeyValue entry) implements KeyChange {

        public Removed {
            requireNonNull(entry, "entry");
        }
    }
}
