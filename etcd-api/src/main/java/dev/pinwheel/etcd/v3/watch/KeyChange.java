package dev.pinwheel.etcd.v3.watch;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.v3.kv.KeyValue;

/** What has happened to one key of a mirror. See {@link Mirror#onKeyChanges}. */
public sealed interface KeyChange {

    /** Returns the new entry; for a removal, the last one that the listener has received. */
    KeyValue entry();

    /**
     * Returns the key as text.
     *
     * @throws IllegalStateException if it is not valid UTF-8; then use {@link KeyValue#keyBytes()}
     */
    default String key() {
        return entry().key();
    }

    /** A key exists that the listener does not have. */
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
