package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.KeyChange;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.RandomAccess;

/**
 * Entries in key order. Immutable: a changed copy shares all blocks but one with the original, so that a change costs
 * about the same in a list of 100 and one of 100,000 entries.
 */
final class SortedEntries extends AbstractList<KeyValue> implements RandomAccess {
    private static final int MAX_BLOCK = 512;

    /** No entries. */
    static final SortedEntries NONE = new SortedEntries(new KeyValue[0][]);

    private final KeyValue[][] blocks; // None of them is empty.
    private final int[] starts; // The index of the first entry of each block, and the number of all entries.

    private SortedEntries(KeyValue[][] blocks) {
        this.blocks = blocks;
        this.starts = new int[blocks.length + 1];
        for (int i = 0; i < blocks.length; i++) {
            starts[i + 1] = starts[i] + blocks[i].length;
        }
    }

    /** Returns these entries, which are in key order. */
    static SortedEntries of(List<KeyValue> entries) {
        int half = MAX_BLOCK / 2; // Leaves room for new entries.
        KeyValue[][] blocks = new KeyValue[(entries.size() + half - 1) / half][];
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
            throw new IndexOutOfBoundsException("index " + index + " of " + size() + " entries");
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
        KeyValue[] block = blocks[blockOf(key)];
        int at = search(block, key);
        return at < 0 ? Optional.empty() : Optional.of(block[at]);
    }

    /** Returns a copy with this entry, which replaces that of the same key. */
    SortedEntries with(KeyValue entry) {
        if (blocks.length == 0) {
            return new SortedEntries(new KeyValue[][] {{entry}});
        }
        int index = blockOf(entry.keyBytes());
        KeyValue[] block = blocks[index];
        int at = search(block, entry.keyBytes());
        if (at >= 0) {
            KeyValue[] changed = block.clone();
            changed[at] = entry;
            return replace(index, changed);
        }
        KeyValue[] longer = new KeyValue[block.length + 1];
        int before = -at - 1;
        System.arraycopy(block, 0, longer, 0, before);
        longer[before] = entry;
        System.arraycopy(block, before, longer, before + 1, block.length - before);
        return longer.length <= MAX_BLOCK
                ? replace(index, longer)
                : replace(
                        index,
                        Arrays.copyOf(longer, longer.length / 2),
                        Arrays.copyOfRange(longer, longer.length / 2, longer.length));
    }

    /** Returns a copy without the entry of a key. */
    SortedEntries without(Bytes key) {
        int index = blocks.length == 0 ? -1 : blockOf(key);
        int at = index < 0 ? -1 : search(blocks[index], key);
        if (at < 0) {
            return this;
        }
        KeyValue[] block = blocks[index];
        if (block.length == 1) {
            return replace(index);
        }
        KeyValue[] shorter = Arrays.copyOf(block, block.length - 1);
        System.arraycopy(block, at + 1, shorter, at, shorter.length - at);
        return replace(index, shorter);
    }

    /** Returns the changes that lead from earlier entries to these, the removals first. */
    List<KeyChange> changesSince(SortedEntries earlier) {
        return Difference.between(earlier.blocks, blocks);
    }

    private SortedEntries replace(int index, KeyValue[]... by) {
        KeyValue[][] changed = new KeyValue[blocks.length - 1 + by.length][];
        System.arraycopy(blocks, 0, changed, 0, index);
        System.arraycopy(by, 0, changed, index, by.length);
        System.arraycopy(blocks, index + 1, changed, index + by.length, blocks.length - index - 1);
        return new SortedEntries(changed);
    }

    /** The index of the block that has the key, or would have it. */
    private int blockOf(Bytes key) {
        int low = 0;
        int high = blocks.length - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (blocks[middle][0].keyBytes().compareTo(key) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** The index of the key in the block, or -1 minus the index at which it would be. */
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
