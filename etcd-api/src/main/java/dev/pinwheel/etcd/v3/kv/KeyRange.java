package dev.pinwheel.etcd.v3.kv;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;
import java.util.Arrays;

/**
 * All keys from {@code start} (inclusive) to {@code end} (exclusive), in byte order.
 *
 * @param start the first key in the range; need not exist
 * @param end the first key after the range; empty for an open-ended range
 */
public record KeyRange(Bytes start, Bytes end) {
    private static final Bytes NO_END = Bytes.utf8("");
    private static final Bytes FIRST_KEY = Bytes.utf8("\0");

    /**
     * Validates the bounds. If they are equal, the range is empty.
     *
     * @throws IllegalArgumentException if {@code start} is empty, or {@code end} is before it or is a single zero byte
     */
    public KeyRange {
        requireNonNull(start, "start");
        requireNonNull(end, "end");
        if (start.isEmpty()) {
            throw new IllegalArgumentException(
                    "key or prefix must not be empty. Use KeyRange.all() to match every key");
        }
        if (!end.isEmpty() && end.compareTo(start) < 0) {
            throw new IllegalArgumentException("range end " + end + " is before start " + start
                    + ". Swap them, or use an empty end for no upper bound");
        }
        if (end.equals(FIRST_KEY)) {
            // etcd would interpret a range end of "\0" as open-ended.
            throw new IllegalArgumentException(
                    "range end must not be the lowest possible key, because the range would be empty."
                            + " Use an empty end for no upper bound");
        }
    }

    /** Returns the range that has only this key. */
    public static KeyRange key(String key) {
        return key(Bytes.utf8(requireNonNull(key, "key")));
    }

    /** Returns the range that has only this key. */
    public static KeyRange key(Bytes key) {
        return new KeyRange(requireNonNull(key, "key"), successor(key));
    }

    /**
     * Returns all keys that start with the prefix, itself included. {@code "web"} also matches {@code "website"};
     * {@code "web/"} does not.
     *
     * @throws IllegalArgumentException if the prefix is empty; use {@link #all()} for every key
     */
    public static KeyRange prefix(String prefix) {
        return prefix(Bytes.utf8(requireNonNull(prefix, "prefix")));
    }

    /**
     * Returns all keys that start with the prefix, itself included.
     *
     * @throws IllegalArgumentException if the prefix is empty; use {@link #all()} for every key
     */
    public static KeyRange prefix(Bytes prefix) {
        byte[] end = requireNonNull(prefix, "prefix").toByteArray();
        int last = end.length - 1;
        while (last >= 0 && end[last] == (byte) 0xff) {
            last--;
        }
        if (last < 0) {
            return new KeyRange(prefix, NO_END);
        }
        end[last]++;
        return new KeyRange(prefix, Bytes.of(end, 0, last + 1));
    }

    /**
     * Returns all keys from {@code start} (inclusive) to {@code end} (exclusive).
     *
     * @throws IllegalArgumentException if one of them is empty, or {@code end} is before {@code start}
     */
    public static KeyRange between(String start, String end) {
        if (requireNonNull(end, "end").isEmpty()) {
            throw new IllegalArgumentException("end must not be empty. Pass the first key after the range");
        }
        return new KeyRange(Bytes.utf8(requireNonNull(start, "start")), Bytes.utf8(end));
    }

    /** Returns the range of all keys. */
    public static KeyRange all() {
        return new KeyRange(FIRST_KEY, NO_END);
    }

    /** Returns whether the key lies in this range. */
    public boolean contains(Bytes key) {
        return requireNonNull(key, "key").compareTo(start) >= 0 && (end.isEmpty() || key.compareTo(end) < 0);
    }

    /** Returns whether this range has exactly one possible key, {@code start}. */
    public boolean isSingleKey() {
        return end.length() == start.length() + 1 && end.equals(successor(start));
    }

    /** The keys of this range after {@code key}. */
    KeyRange after(Bytes key) {
        Bytes next = successor(key);
        if (next.compareTo(start) <= 0) {
            return this;
        }
        return new KeyRange(end.isEmpty() || next.compareTo(end) < 0 ? next : end, end);
    }

    /** The first possible key after this one. */
    private static Bytes successor(Bytes key) {
        return Bytes.of(Arrays.copyOf(key.toByteArray(), key.length() + 1));
    }

    /** Returns the key, the bounds as in {@code ["a/", "a0")}, or {@code all keys}. */
    @Override
    public String toString() {
        if (end.isEmpty() && start.equals(FIRST_KEY)) {
            return "all keys";
        }
        return isSingleKey() ? start.toString() : "[" + start + ", " + (end.isEmpty() ? "no end" : end) + ")";
    }
}
