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
 * Chooses the range end for a scan's next page (K5.3). etcd counts every key in a range regardless of the limit, so a
 * scan would take quadratic time if each page's range extended to the end.
 *
 * <p>Keys are treated as big-endian numbers, and the next page is assumed to be as dense as the last. A wrong estimate
 * only costs time: a range that is too wide is truncated by the limit, and one that is too narrow yields a short page.
 *
 * @param width the distance from the start of the range to its end; zero if unknown
 * @param last the last key that was read
 * @param misses the number of consecutive empty pages; restarts at 1 when a known gap is tried
 * @param gaps the bit lengths of the gaps between keys that have caused empty pages. Keys usually follow a pattern, so
 *     similar gaps recur
 */
record PageWidth(BigInteger width, BigInteger last, int misses, Set<Integer> gaps) {
    static final PageWidth UNKNOWN = new PageWidth(BigInteger.ZERO, BigInteger.ZERO, 0, Set.of());

    /** How many leading bytes of a key are used. If keys differ only after that, their pages are not narrowed. */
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
     * Returns the estimate for the next page, given the entries just read.
     *
     * @param isFull whether the page hit its limit before the end of its range
     * @param size the desired number of entries in the next page
     */
    PageWidth after(List<KeyValue> entries, boolean isFull, long size) {
        if (entries.isEmpty()) {
            return afterMiss();
        }
        BigInteger first = number(entries.get(0).keyBytes());
        BigInteger newLast = number(entries.getLast().keyBytes());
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

    /**
     * Widens the range after an empty page, to the next larger known gap. If there is none, the width grows fast enough
     * to cross any gap in about a dozen requests.
     */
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
        byte[] bytes = number.setBit(KEY_BYTES * Byte.SIZE).toByteArray(); // The extra bit preserves leading zeros.
        return Bytes.of(bytes, 1, bytes.length - number.getLowestSetBit() / Byte.SIZE);
    }
}
