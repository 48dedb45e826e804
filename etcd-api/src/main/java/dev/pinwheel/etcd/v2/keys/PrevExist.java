package dev.pinwheel.etcd.v2.keys;

/** Whether a key must exist for a {@code set} to write it. */
public enum PrevExist {
    /** Writes whether or not the key exists. The default. */
    IGNORE,
    /** Writes only if the key exists. */
    YES,
    /** Writes only if the key does not exist. */
    NO
}
