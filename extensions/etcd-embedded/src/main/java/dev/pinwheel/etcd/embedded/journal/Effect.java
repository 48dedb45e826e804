package dev.pinwheel.etcd.embedded.journal;

/** The effect of a request on the cluster, whatever the response was. */
public enum Effect {
    /** The request changed keys, users, roles, members or alarms. */
    APPLIED,
    /** etcd rejected the request, for example because a comparison failed. */
    REFUSED,
    /** The request changed nothing: a read, a watch, or a request that a fault replaced. */
    NONE,
    /**
     * The effect is not known yet: the request is in progress, was interrupted, or got a 5xx status. It becomes
     * {@link #APPLIED} as soon as any member applies the change, even if the request has timed out by then.
     */
    PENDING
}
