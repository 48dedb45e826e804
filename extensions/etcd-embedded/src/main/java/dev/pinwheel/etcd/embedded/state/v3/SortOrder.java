package dev.pinwheel.etcd.embedded.state.v3;

/** The order of the keys in a result. */
public enum SortOrder {
    NONE,
    ASCENDING,
    DESCENDING,
    /** An enum value that etcd does not recognize. */
    UNKNOWN
}
