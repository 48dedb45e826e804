package dev.pinwheel.etcd.embedded.state.v3;

/** The order of the keys in a result. */
public enum SortOrder {
    NONE,
    ASCENDING,
    DESCENDING,
    /** The request has a number that etcd does not know. */
    UNKNOWN
}
