package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Decides which ranges to read to find the direct children of a prefix (K5.1). Not thread-safe.
 *
 * <p>Each read fetches the first keys of a range, and the search resumes after the last key's subtree. etcd counts
 * every key in a range regardless of the limit, so always reading to the end would recount the remaining keys for each
 * child. Instead, the search splits the remainder where more children are likely to start, and reads many of these
 * subranges in one request.
 */
final class ChildSearch {
    private static final byte SEPARATOR = '/';
    private static final int MAX_KEYS_PER_READ = 100;
    private static final int MAX_KEYS_PER_REQUEST = 4000;

    /**
     * Ranges are split only within this many leading bytes of a name, because each byte that names have in common can
     * cost a read.
     */
    private static final int MAX_SPLIT_DEPTH = 128;

    private final int prefixLength;
    private final Queue<Get> unread = new ArrayDeque<>();
    private final SortedSet<Bytes> names = new TreeSet<>();

    /** Creates a search. Every key in {@code ranges} must start with {@code prefix} and be longer than it. */
    ChildSearch(Bytes prefix, List<KeyRange> ranges) {
        this.prefixLength = prefix.length();
        ranges.forEach(range -> add(range, MAX_KEYS_PER_READ));
    }

    /** Returns the reads of the next request; none if the search is complete. */
    List<Get> next(int maxReads) {
        List<Get> reads = new ArrayList<>();
        long keys = 0;
        for (Get read : unread) {
            keys += read.limit();
            if (reads.size() == maxReads || keys > MAX_KEYS_PER_REQUEST) {
                break;
            }
            reads.add(read);
        }
        return reads;
    }

    /** Records the result of the oldest pending read. */
    void found(Get.Result result) {
        KeyRange range = unread.remove().range();
        List<Bytes> keys = result.entries().stream()
                .map(KeyValue::keyBytes)
                .filter(range::contains) // A faulty server must not move the search backwards.
                .toList();
        int known = names.size();
        for (Bytes key : keys) {
            byte[] bytes = key.toByteArray();
            names.add(Bytes.of(bytes, prefixLength, endOfName(bytes)));
        }
        if (result.hasMore() && !keys.isEmpty()) {
            // Size the next read by the number of new children found, so that a large subtree does not inflate it.
            int limit = Math.clamp(2L * (names.size() - known), 2, MAX_KEYS_PER_READ);
            continueAfter(keys.getLast().toByteArray(), range, result.count() - keys.size(), limit);
        }
    }

    /** Returns the names in the order of their bytes. */
    List<String> names() {
        return names.stream().map(Bytes::utf8).toList();
    }

    private void continueAfter(byte[] key, KeyRange range, long keysLeft, int limit) {
        int end = endOfName(key);
        // Skip a child's subtree only once inside it, because siblings such as "a-b" sort between "a" and "a/".
        Bytes start = end == key.length ? withByte(key, end, 0) : withByte(key, end, SEPARATOR + 1);
        if (!range.contains(start)) {
            return;
        }
        if (keysLeft > limit) {
            for (Bytes splitPoint : splitPoints(range.start().toByteArray(), key, end)) {
                if (splitPoint.compareTo(start) > 0 && range.contains(splitPoint)) {
                    add(new KeyRange(start, splitPoint), limit);
                    start = splitPoint;
                }
            }
        }
        add(new KeyRange(start, range.end()), limit);
    }

    /**
     * Returns the split points for the keys after a child. Later names probably differ from this child at the same byte
     * as {@code start} does, or at an earlier one. For a read from "job-10" to "job-13", the split points are "job-14",
     * "job-15", "job-17" and so on, followed by "job-2", "job.", "joc", "jp" and "k".
     */
    private SortedSet<Bytes> splitPoints(byte[] start, byte[] key, int endOfName) {
        int differs = Math.max(prefixLength, Arrays.mismatch(start, key));
        int deepest = Math.min(Math.min(differs, endOfName - 1), prefixLength + MAX_SPLIT_DEPTH);
        SortedSet<Bytes> splitPoints = new TreeSet<>();
        for (int index = prefixLength; index <= deepest; index++) {
            int value = Byte.toUnsignedInt(key[index]);
            int maxStep = index == deepest ? 64 : 1;
            for (int step = 1; step <= maxStep && value + step <= 0xff; step *= 2) {
                splitPoints.add(withByte(key, index, value + step));
            }
        }
        return splitPoints;
    }

    private int endOfName(byte[] key) {
        int end = prefixLength;
        while (end < key.length && key[end] != SEPARATOR) {
            end++;
        }
        return end;
    }

    /** Returns the bytes before an index, followed by a value. */
    private static Bytes withByte(byte[] key, int index, int value) {
        byte[] bytes = Arrays.copyOf(key, index + 1);
        bytes[index] = (byte) value;
        return Bytes.of(bytes);
    }

    private void add(KeyRange range, int limit) {
        unread.add(Get.range(range).keysOnly().limit(limit));
    }
}
