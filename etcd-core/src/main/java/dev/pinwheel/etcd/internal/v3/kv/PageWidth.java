package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides where the range of the next page ends (K5.3). etcd counts all keys of a range, whatever the limit, so pages
 * that reach to the end of a scan cost the square of its size.
 *
 * <p>Keys count as numbers here, and the next page is assumed to be as dense as the last one. A wrong guess costs only
 * time: a range that is too wide has a limit, and one that is too narrow gives a short page.
 *
 * @param width the distance from the start of the range to its end; zero if unknown
 * @param last the last key that was read
 * @param misses counts the empty pages since a known width was tried
 * @param gaps the lengths in bits of the distances that empty pages have crossed. Keys have a pattern, so these recur
 */
record PageWidth(BigInteger width, BigInteger last, int misses, Set<Integer> gaps) {
    static final PageWidth UNKNOWN = new PageWidth(BigInteger.ZERO, BigInteger.ZERO, 0, Set.of());

    /** Pages of keys that differ only after so many bytes get no end. */
    private static final int KEY_BYTES = 256;

    private static final int PRECISION_BITS = 16;
    private static final int MAX_GROWTH = 4;

    /** Returns where a page at the start of this range ends; empty if it takes the whole range. */
    Optional<Bytes> end(KeyRange range) {
        int dropped = Math.max(0, width.bitLength() - PRECISION_BITS); // Keeps the key short.
        BigInteger end = number(range.start()).add(width).shiftRight(dropped).shiftLeft(dropped);
        return width.signum() <= 0 || end.bitLength() > KEY_BYTES * Byte.SIZE
                ? Optional.empty()
                : Optional.of(key(end)).filter(range::contains);
    }

    /**
     * Returns the width after a page.
     *
     * @param isFull whether the page has ended before its range
     * @param size the number of entries that the next page should have
     */
    PageWidth after(List<KeyValue> entries, boolean isFull, long size) {
        if (entries.isEmpty()) {
            return afterMiss();
        }
        BigInteger first = number(entries.get(0).keyBytes());
        BigInteger newLast = number(entries.get(entries.size() - 1).keyBytes());
        Set<Integer> known = new HashSet<>(gaps);
        if (misses > 0) {
            known.add(first.subtract(last).bitLength());
        }
        long aim = size + size / 2; // Counting a key costs etcd far less than another request.
        BigInteger next = isFull
                ? scale(newLast.subtract(first), aim, entries.size())
                : scale(width, Math.min(aim, MAX_GROWTH * (long) entries.size()), entries.size());
        return new PageWidth(next, newLast, 0, known);
    }

    /** Tries the next known gap. Without one, the steps grow so fast that a dozen cross any gap. */
    private PageWidth afterMiss() {
        return gaps.stream()
                .filter(bits -> bits > width.bitLength())
                .min(Integer::compare)
                .map(bits -> new PageWidth(BigInteger.ONE.shiftLeft(bits), last, 1, gaps))
                .orElseGet(() -> new PageWidth(width.shiftLeft(2 << misses), last, misses + 1, gaps));
    }

    private static BigInteger scale(BigInteger distance, long times, long by) {
        return distance.multiply(BigInteger.valueOf(times)).divide(BigInteger.valueOf(by));
    }

    private static BigInteger number(Bytes key) {
        return new BigInteger(1, Arrays.copyOf(key.toByteArray(), KEY_BYTES));
    }

    private static Bytes key(BigInteger number) {
        byte[] bytes = number.setBit(KEY_BYTES * Byte.SIZE).toByteArray(); // A first byte keeps the leading zeros.
        return Bytes.of(bytes, 1, bytes.length - number.getLowestSetBit() / Byte.SIZE);
    }
}
