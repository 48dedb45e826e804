package dev.pinwheel.etcd.auth;

/** The operations that a role allows on keys. */
public enum PermissionType {
    /** Reading and watching. */
    READ,
    /** Writing and deleting. */
    WRITE,
    /** Both. */
    READ_WRITE;

    /** Returns whether this allows reading. */
    public boolean includesRead() {
        return this != WRITE;
    }

    /** Returns whether this allows writing. */
    public boolean includesWrite() {
        return this != READ;
    }
}
