package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.v3.wire.Namespace;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Locates the guard keys of exactly-once writes, whose prefix is never namespaced. It is used to exclude them from
 * ranges, because an application that reads or deletes all keys means only its own.
 */
public record GuardKeys(Bytes prefix) {

    /** Returns the guard range relative to a namespace; empty if it is outside the namespace. */
    private Optional<KeyRange> in(Namespace namespace) {
        return namespace.inside(prefix).filter(inside -> !inside.isEmpty()).map(KeyRange::prefix);
    }

    /**
     * Returns the guard range to exclude from {@code range}. Empty if the two do not overlap, or if {@code range}
     * covers only guards.
     */
    public Optional<KeyRange> within(KeyRange range, Namespace namespace) {
        return in(namespace)
                .filter(guards -> overlap(range, guards))
                .filter(guards -> !around(range, guards).isEmpty());
    }

    /** Returns whether {@code range}, which is relative to the namespace, covers only guard keys. */
    public boolean areAll(KeyRange range, Namespace namespace) {
        return in(namespace)
                .filter(guards ->
                        overlap(range, guards) && around(range, guards).isEmpty())
                .isPresent();
    }

    private static boolean overlap(KeyRange range, KeyRange guards) {
        return range.start().compareTo(guards.end()) < 0
                && (range.end().isEmpty() || range.end().compareTo(guards.start()) > 0);
    }

    /** Returns what is left of a range without the guards: at most one part before them, and one after. */
    public static List<KeyRange> around(KeyRange range, KeyRange guards) {
        List<KeyRange> parts = new ArrayList<>();
        if (range.start().compareTo(guards.start()) < 0) {
            parts.add(new KeyRange(range.start(), guards.start()));
        }
        if (range.end().isEmpty() || range.end().compareTo(guards.end()) > 0) {
            parts.add(new KeyRange(guards.end(), range.end()));
        }
        return parts;
    }
}
