package dev.pinwheel.etcd;

/** What is known about a write that failed. */
public enum Outcome {
    /** The cluster has not applied the write and will not apply it. The write is safe to retry. */
    NOT_APPLIED,

    /**
     * The cluster may have applied the write, or some of the call's writes. It may also apply it later, even after
     * minutes, so a read does not prove that the write is safe to retry.
     */
    UNKNOWN
}
