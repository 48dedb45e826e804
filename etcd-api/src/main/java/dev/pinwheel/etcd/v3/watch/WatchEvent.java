package dev.pinwheel.etcd.v3.watch;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.List;
import java.util.Optional;

/** A change of a watched key, or a new snapshot of the whole range. */
public sealed interface WatchEvent {

    /**
     * Returns the position from which to resume after this event. A transaction's events share a revision, so all but
     * the last return the position before the transaction. Resuming from there redelivers the whole transaction rather
     * than losing part of it.
     */
    WatchPosition position();

    /**
     * A key was written.
     *
     * @param entry the key with its new value
     * @param previous the previous entry, if requested with {@link WatchOptions#withPrevious}. Empty for a new key, or
     *     if etcd has compacted that revision
     */
    record Put(KeyValue entry, Optional<KeyValue> previous, WatchPosition position) implements WatchEvent {

        public Put {
            requireNonNull(entry, "entry");
            requireNonNull(previous, "previous");
            requireNonNull(position, "position");
        }

        /**
         * Returns the key as a string.
         *
         * @throws IllegalStateException if it is not valid UTF-8; in that case, use {@link KeyValue#keyBytes()}
         */
        public String key() {
            return entry.key();
        }
    }

    /**
     * A key was deleted, or its lease has ended.
     *
     * @param revision the revision of the deletion
     * @param previous the deleted entry, if the watch asked for it with {@link WatchOptions#withPrevious} and etcd
     *     still has it in its history
     */
    record Delete(Bytes keyBytes, long revision, Optional<KeyValue> previous, WatchPosition position)
            implements WatchEvent {

        public Delete {
            requireNonNull(keyBytes, "keyBytes");
            requireNonNull(previous, "previous");
            requireNonNull(position, "position");
        }

        /**
         * Returns the key as a string.
         *
         * @throws IllegalStateException if it is not valid UTF-8; in that case, use {@link #keyBytes()}
         */
        public String key() {
            return keyBytes.utf8();
        }
    }

    /**
     * All entries of the range at one revision, in key order. They replace everything that the watch has delivered
     * before.
     *
     * @param afterGap whether the watch may have missed changes before this snapshot
     */
    record Snapshot(List<KeyValue> entries, boolean afterGap, WatchPosition position) implements WatchEvent {

        public Snapshot {
            entries = List.copyOf(entries);
            requireNonNull(position, "position");
        }
    }
}
