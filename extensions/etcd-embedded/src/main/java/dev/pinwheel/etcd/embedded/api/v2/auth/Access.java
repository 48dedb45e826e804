package dev.pinwheel.etcd.embedded.api.v2.auth;

/** The kind of access to a key. */
public enum Access {
    READ,
    WRITE;

    /** Whether a request needs access to a single node or to its whole subtree. */
    public enum Extent {
        NODE,
        TREE
    }
}
