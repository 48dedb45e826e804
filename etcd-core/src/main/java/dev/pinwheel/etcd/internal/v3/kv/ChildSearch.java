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
 * Decides which ranges to read to find the names one level below a prefix (K5.1). For one thread at a time.
 *
 * <p>A read takes the first keys of a range, and the search goes on after the subtree of the last one. etcd counts all
 * keys of a range, whatever the limit, so reading on to the end would count them again for each name. Instead the rest
 * is divided where further names are likely to begin, and one request reads many of these parts.
 */
final class ChildSearch {
    private static final byte SEPARATOR = '/';
    private static final int MAX_KEYS_PER_READ = 100;
    private static final int MAX_KEYS_PER_REQUEST = 4000;

    /** Each byte that names share can cost a read, so ranges are divided only within the first ones. */
    private static final int MAX_SPLIT_DEPTH = 128;

    private final int prefixLength;
    private final Queue<Get> unread = new ArrayDeque<>();
    private final SortedSet<Bytes> names = new TreeSet<>();

    /** Searches ranges whose keys are all longer than the prefix, and begin with it. */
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

    /** Takes the result of the oldest read that has none yet. */
    void found(Get.Result result) {
        KeyRange range = unread.remove().range();
        List<Bytes> keys = result.entries().stream()
                .map(KeyValue::keyBytes)
                .filter(range::contains) // A broken server must not lead the search back.
                .toList();
        int known = names.size();
        for (Bytes key : keys) {
            byte[] bytes = key.toByteArray();
            names.add(Bytes.of(bytes, prefixLength, endOfName(bytes)));
        }
        if (result.hasMore() && !keys.isEmpty()) {
            // Reads grow only as long as they find names, and not the keys below them.
            int limit = Math.max(2, Math.min(MAX_KEYS_PER_READ, 2 * (names.size() - known)));
            continueAfter(keys.get(keys.size() - 1).toByteArray(), range, result.count() - keys.size(), limit);
        }
    }

    /** Returns the names in the order of their bytes. */
    List<String> names() {
        return names.stream().map(Bytes::utf8).toList();
    }

    private void continueAfter(byte[] key, KeyRange range, long keysLeft, int limit) {
        int end = endOfName(key);
        // Other names can lie between the key "a" and the keys below it, such as "a-b".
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
     * Returns where to divide the keys after a name. The next names probably differ from it in the same byte as the
     * start of the read does, or in an earlier one. From "job-10" to "job-13", the cuts are "job-14", "job-15",
     * "job-17" and so on, and then "job-2", "job.", "joc", "jp" and "k".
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
