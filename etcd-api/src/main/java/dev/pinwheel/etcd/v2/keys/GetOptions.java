package dev.pinwheel.etcd.v2.keys;

import dev.pinwheel.etcd.CheckReturnValue;

/**
 * Options for {@link KeysApi#get}. Immutable. Start with a static factory method and chain other options:
 * {@code GetOptions.recursive().withQuorum()}.
 *
 * @param isRecursive whether to list everything under a directory, and not only its children
 * @param isSorted whether to sort listings by the bytes of the keys. Otherwise their order is random
 * @param isQuorum whether to perform a quorum read, which sees every previously acknowledged write. Otherwise, one
 *     member responds from its local data, which may be stale
 */
public record GetOptions(boolean isRecursive, boolean isSorted, boolean isQuorum) {
    private static final GetOptions NONE = new GetOptions(false, false, false);

    /** Returns the default options: a non-recursive, unsorted read from one member's local data. */
    public static GetOptions none() {
        return NONE;
    }

    /** Lists everything under a directory, except hidden nodes, whose names start with an underscore. */
    public static GetOptions recursive() {
        return NONE.withRecursive();
    }

    /** Sorts listings by key. */
    public static GetOptions sorted() {
        return NONE.withSorted();
    }

    /** Performs a quorum read, which sees every previously acknowledged write. */
    public static GetOptions quorum() {
        return NONE.withQuorum();
    }

    /** Lists everything under a directory, except hidden nodes. By default, only its direct children are listed. */
    @CheckReturnValue
    public GetOptions withRecursive() {
        return new GetOptions(true, isSorted, isQuorum);
    }

    /** Sorts listings by key. By default, their order is random. */
    @CheckReturnValue
    public GetOptions withSorted() {
        return new GetOptions(isRecursive, true, isQuorum);
    }

    /**
     * Performs a quorum read, which sees every previously acknowledged write. By default, one member responds from its
     * local data, which may be stale.
     */
    @CheckReturnValue
    public GetOptions withQuorum() {
        return new GetOptions(isRecursive, isSorted, true);
    }
}
