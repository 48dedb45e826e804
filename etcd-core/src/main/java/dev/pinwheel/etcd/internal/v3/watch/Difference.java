package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.KeyChange;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the changes between two {@link SortedEntries}. Skips the blocks of entries that both share, so it is fast if
 * little has changed.
 */
final class Difference {
    private Difference() {}

    static List<KeyChange> between(KeyValue[][] earlier, KeyValue[][] later) {
        List<KeyChange> removed = new ArrayList<>();
        List<KeyChange> written = new ArrayList<>();
        Cursor old = new Cursor(earlier);
        Cursor now = new Cursor(later);
        while (old.hasEntry() || now.hasEntry()) {
            if (old.skipShared(now)) {
                continue;
            }
            int order = old.compareKeys(now);
            if (order < 0) {
                removed.add(new KeyChange.Removed(old.take()));
            } else if (order > 0) {
                written.add(new KeyChange.Added(now.take()));
            } else {
                KeyValue before = old.take();
                KeyValue after = now.take();
                if (before.createRevision() != after.createRevision()) {
                    removed.add(new KeyChange.Removed(before));
                    written.add(new KeyChange.Added(after));
                } else if (!before.equals(after)) {
                    written.add(new KeyChange.Updated(before, after));
                }
            }
        }
        removed.addAll(written);
        return removed;
    }

    /** Walks through blocks, entry by entry. */
    private static final class Cursor {
        private final KeyValue[][] blocks;
        private int block;
        private int index;

        Cursor(KeyValue[][] blocks) {
            this.blocks = blocks;
        }

        boolean hasEntry() {
            return block < blocks.length;
        }

        KeyValue take() {
            KeyValue entry = blocks[block][index];
            advance(1);
            return entry;
        }

        /** Compares the current keys of two cursors. A cursor at its end sorts after all keys. */
        int compareKeys(Cursor other) {
            return hasEntry() && other.hasEntry()
                    ? blocks[block][index].keyBytes().compareTo(other.blocks[other.block][other.index].keyBytes())
                    : Boolean.compare(other.hasEntry(), hasEntry());
        }

        /** Moves both cursors past a block or an entry that they share. Returns whether there was one. */
        @SuppressWarnings("ReferenceEquality") // An identity check is enough, and equals() is expensive.
        boolean skipShared(Cursor other) {
            if (!hasEntry() || !other.hasEntry() || blocks[block][index] != other.blocks[other.block][other.index]) {
                return false;
            }
            int count = blocks[block] == other.blocks[other.block] ? blocks[block].length - index : 1;
            advance(count);
            other.advance(count);
            return true;
        }

        private void advance(int count) {
            index += count;
            if (index == blocks[block].length) {
                block++;
                index = 0;
            }
        }
    }
}
