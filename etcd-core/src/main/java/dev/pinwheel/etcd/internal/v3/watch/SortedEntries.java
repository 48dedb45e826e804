package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.KeyChange;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.RandomAccess;

/**
 * Entries in key order. Immutable: a changed copy shares all unchanged blocks with the original, so that a change costs
 * about the same in a list of 100 and one of 100,000 entries.
 */
final class SortedEntries extends AbstractList<KeyValue> implements RandomAccess {
    private static final int MAX_BLOCK = 512;

    static final SortedEntries NONE = new SortedEntries(new KeyValue[0][]);

    private final KeyValue[][] blocks; // No block is empty.
    private final int[] starts; // The index of each block's first entry, followed by the total entry count.

    private SortedEntries(KeyValue[][] blocks) {
        this.blocks = blocks;
        this.starts = new int[blocks.length + 1];
        for (int i = 0; i < blocks.length; i++) {
            starts[i + 1] = starts[i] + blocks[i].length;
        }
    }

    /** Copies {@code entries}, which must already be in key order. */
    static SortedEntries of(List<KeyValue> entries) {
        int half = MAX_BLOCK / 2; // Leaves room for new entries.
        KeyValue[][] blocks = new KeyValue[Math.ceilDiv(entries.size(), half)][];
        for (int i = 0; i < blocks.length; i++) {
            blocks[i] = entries.subList(i * half, Math.min(entries.size(), (i + 1) * half))
                    .toArray(KeyValue[]::new);
        }
        return new SortedEntries(blocks);
    }

    @Override
    public int size() {
        return starts[blocks.length];
    }

    @Override
    public KeyValue get(int index) {
        if (index < 0 || index >= size()) {
            throw new IndexOutOfBoundsException("index " + index + " is out of bounds for " + size() + " entries");
        }
        int found = Arrays.binarySearch(starts, index);
        int block = found >= 0 ? found : -found - 2;
        return blocks[block][index - starts[block]];
    }

    /** Returns the entry of a key. */
    Optional<KeyValue> find(Bytes key) {
        if (blocks.length == 0) {
            return Optional.empty();
        }
        KeyValue[] block = blocks[blockOf(Arrays.asList(blocks), key)];
        int at = search(block, key);
        return at < 0 ? Optional.empty() : Optional.of(block[at]);
    }

    /** Returns a view of the entries in a range. */
    List<KeyValue> in(KeyRange range) {
        return subList(countBefore(range.start()), range.end().isEmpty() ? size() : countBefore(range.end()));
    }

    private int countBefore(Bytes key) {
        if (blocks.length == 0) {
            return 0;
        }
        int block = blockOf(Arrays.asList(blocks), key);
        int at = search(blocks[block], key);
        return starts[block] + (at < 0 ? -at - 1 : at);
    }

    /** Returns a copy with these puts and deletions applied. */
    SortedEntries after(List<WatchEvent> changes) {
        List<KeyValue[]> changed = new ArrayList<>(Arrays.asList(blocks));
        for (WatchEvent change : changes) {
            switch (change) {
                case WatchEvent.Put put -> put(changed, put.entry());
                case WatchEvent.Delete delete -> remove(changed, delete.keyBytes());
                case WatchEvent.Snapshot _ -> throw new IllegalArgumentException("a snapshot is not a change");
            }
        }
        return new SortedEntries(changed.toArray(KeyValue[][]::new));
    }

    private static void put(List<KeyValue[]> blocks, KeyValue entry) {
        if (blocks.isEmpty()) {
            blocks.add(new KeyValue[] {entry});
            return;
        }
        int index = blockOf(blocks, entry.keyBytes());
        KeyValue[] block = blocks.get(index);
        int at = search(block, entry.keyBytes());
        KeyValue[] changed = Arrays.copyOf(block, at < 0 ? block.length + 1 : block.length);
        if (at < 0) {
            at = -at - 1;
            System.arraycopy(block, at, changed, at + 1, block.length - at);
        }
        changed[at] = entry;
        if (changed.length <= MAX_BLOCK) {
            blocks.set(index, changed);
        } else {
            blocks.set(index, Arrays.copyOf(changed, changed.length / 2));
            blocks.add(index + 1, Arrays.copyOfRange(changed, changed.length / 2, changed.length));
        }
    }

    private static void remove(List<KeyValue[]> blocks, Bytes key) {
        int index = blockOf(blocks, key);
        int at = blocks.isEmpty() ? -1 : search(blocks.get(index), key);
        if (at < 0) {
            return;
        }
        KeyValue[] block = blocks.get(index);
        if (block.length == 1) {
            blocks.remove(index);
        } else {
            KeyValue[] shorter = Arrays.copyOf(block, block.length - 1);
            System.arraycopy(block, at + 1, shorter, at, shorter.length - at);
            blocks.set(index, shorter);
        }
    }

    /** Returns the changes that turn {@code earlier} into this list, with removals first. */
    List<KeyChange> changesSince(SortedEntries earlier) {
        return Difference.between(earlier.blocks, blocks);
    }

    /** Returns the index of the block that contains the key, or into which it would be inserted. */
    private static int blockOf(List<KeyValue[]> blocks, Bytes key) {
        int low = 0;
        int high = blocks.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (blocks.get(middle)[0].keyBytes().compareTo(key) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Returns the key's index in the block, or {@code -(insertion point) - 1} if the key is missing. */
    private static int search(KeyValue[] block, Bytes key) {
        int low = 0;
        int high = block.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = block[middle].keyBytes().compareTo(key);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }
}
