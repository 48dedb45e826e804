package dev.pinwheel.etcd.v3.kv;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.CheckReturnValue;
import java.util.List;

/** Deletes a key or a range. Immutable. */
public final class Delete implements Operation {
    private final KeyRange range;
    private final boolean returnsPrevious;

    private Delete(KeyRange range, boolean returnsPrevious) {
        this.range = requireNonNull(range, "range");
        this.returnsPrevious = returnsPrevious;
    }

    /**
     * Deletes one key.
     *
     * @throws IllegalArgumentException if the key is empty
     */
    public static Delete key(String key) {
        return range(KeyRange.key(key));
    }

    /**
     * Deletes all keys that start with the prefix; see {@link KeyRange#prefix(String)}.
     *
     * @throws IllegalArgumentException if the prefix is empty
     */
    public static Delete prefix(String prefix) {
        return range(KeyRange.prefix(prefix));
    }

    /** Deletes all keys of a range. */
    public static Delete range(KeyRange range) {
        return new Delete(range, false);
    }

    /** Includes the deleted entries in {@link Result#previous()}. By default, the result only counts them. */
    @CheckReturnValue
    public Delete returnPrevious() {
        return new Delete(range, true);
    }

    /** Returns the range to delete. */
    public KeyRange range() {
        return range;
    }

    /** Returns whether the result has the deleted entries. */
    public boolean returnsPrevious() {
        return returnsPrevious;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Delete that && range.equals(that.range) && returnsPrevious == that.returnsPrevious;
    }

    @Override
    public int hashCode() {
        return 31 * range.hashCode() + Boolean.hashCode(returnsPrevious);
    }

    /** Returns a one-line description, such as {@code delete "config/color"}. */
    @Override
    public String toString() {
        return "delete " + range;
    }

    /**
     * The result of a deletion.
     *
     * @param deleted the number of deleted keys
     * @param previous the deleted entries, if {@link Delete#returnPrevious()} asked for them
     */
    public record Result(Header header, long deleted, List<KeyValue> previous) implements OperationResult {

        /** Copies the list. */
        public Result {
            requireNonNull(header, "header");
            previous = List.copyOf(previous);
        }
    }
}
