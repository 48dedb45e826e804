package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;

/**
 * A half-open range of keys.
 *
 * @param end the exclusive upper bound; empty if unbounded
 */
public record Interval(Bytes start, Bytes end) {
    private static final Bytes ZERO = new Bytes("\0");

    /** Converts a request's key and range end to an interval. See {@link Range} for the meaning of {@code rangeEnd}. */
    public static Interval of(Bytes key, Bytes rangeEnd) {
        if (rangeEnd.isEmpty()) {
            return new Interval(key, new Bytes(key.octets() + '\0'));
        }
        return new Interval(key, rangeEnd.equals(ZERO) ? Bytes.EMPTY : rangeEnd);
    }

    public boolean isEmpty() {
        return !end.isEmpty() && start.compareTo(end) >= 0;
    }

    boolean contains(Bytes key) {
        return key.compareTo(start) >= 0 && (end.isEmpty() || key.compareTo(end) < 0);
    }

    /** Returns whether the union of {@code others} covers this whole interval. */
    public boolean isCoveredBy(List<Interval> others) {
        Bytes covered = start;
        for (Interval other : others.stream()
                .filter(one -> !one.isEmpty())
                .sorted(Comparator.comparing(Interval::start))
                .toList()) {
            if (other.start.compareTo(covered) <= 0 && other.end.isEmpty()) {
                return true;
            }
            if (other.start.compareTo(covered) <= 0 && other.end.compareTo(covered) > 0) {
                covered = other.end;
            }
        }
        return !covered.equals(start) && !end.isEmpty() && covered.compareTo(end) >= 0;
    }

    /** Returns a prefix shared by every key in this interval. */
    Bytes commonPrefix() {
        int length = 0;
        int max = Math.min(start.length(), end.length());
        while (length < max && start.octets().charAt(length) == end.octets().charAt(length)) {
            length++;
        }
        return start.prefix(length);
    }

    <V> SortedMap<Bytes, V> of(NavigableMap<Bytes, V> map) {
        if (isEmpty()) {
            return Collections.emptySortedMap();
        }
        return end.isEmpty() ? map.tailMap(start, true) : map.subMap(start, end);
    }
}
