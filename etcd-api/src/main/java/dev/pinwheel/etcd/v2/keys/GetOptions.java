package dev.pinwheel.etcd.v2.keys;

/**
 * Options for {@link KeysApi#get}. Immutable. Start with a static method and add more:
 * {@code GetOptions.recursive().withQuorum()}.
 *
 * @param isRecursive whether to list everything below a directory, and not only its children
 * @param isSorted whether to sort listings by the bytes of the keys. Otherwise their order is random
 * @param isQuorum whether to read through the cluster's consensus. Such a read sees every write that was acknowledged
 *     before it. Otherwise one member answers by itself, and its data may be out of date
 */
public record GetOptions(boolean isRecursive, boolean isSorted, boolean isQuorum) {
    private static final GetOptions NONE = new GetOptions(false, false, false);

    /** Returns the default: one level, in random order, from one member. */
    public static GetOptions none() {
        return NONE;
    }

    /** Lists everything below a directory. */
    public static GetOptions recursive() {
        return NONE.withRecursive();
    }

    /** Sorts listings by key. */
    public static GetOptions sorted() {
        return NONE.withSorted();
    }

    /** Reads through the cluster's consensus, and so sees every write that was acknowledged before. */
    public static GetOptions quorum() {
        return NONE.withQuorum();
    }

    /** Lists everything below a directory. By default, a listing has only its children. */
    public GetOptions withRecursive() {
        return new GetOptions(true, isSorted, isQuorum);
    }

    /** Sorts listings by key. By default, their order is random. */
    public GetOptions withSorted() {
        return new GetOptions(isRecursive, true, isQuorum);
    }

    /**
     * Reads through the cluster's consensus, and so sees every write that was acknowledged before. By default, one
     * member answers from its own copy, which may be out of date.
     */
    public GetOptions withQuorum() {
        return new GetOptions(isRecursive, isSorted, true);
    }
}
