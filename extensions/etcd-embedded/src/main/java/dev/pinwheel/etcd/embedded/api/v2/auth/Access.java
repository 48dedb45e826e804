package dev.pinwheel.etcd.embedded.api.v2.auth;

/** The kind of access to a key. */
public enum Access {
    READ,
    WRITE;

    /** How much of the tree a request needs. */
    public enum Extent {
        NODE,
        TREE
    }
}
