package dev.pinwheel.etcd.internal.failover;

/**
 * Specifies whether a call is safe to retry if the server may have received its request, but no response arrived (F6).
 */
public enum CallKind {
    /** A read. It changes nothing, so it is safe to retry, and its outcome is never unknown. */
    READ,
    /** A read that a member answers from its own copy of the data, which is stale if the member is isolated. */
    LOCAL_READ,
    /** A write that must not reach the cluster twice. */
    WRITE,
    /** A write that changes only the member that receives it, and is not safe to retry. */
    LOCAL_WRITE,
    /** A write that is harmless to retry, or that the user has allowed the client to retry. */
    RETRY_SAFE_WRITE,
    /** A write that is applied at most once, however often it is sent. The client determines whether it was applied. */
    EXACTLY_ONCE;

    /** Whether the client may retry the request although an endpoint may already have received it. */
    public boolean isRetrySafe() {
        return this != WRITE && this != LOCAL_WRITE;
    }

    /** Whether a member can handle the request alone, without a leader. */
    public boolean isLocal() {
        return this == LOCAL_READ || this == LOCAL_WRITE;
    }

    /** Whether the call can change anything at all. */
    public boolean isWrite() {
        return this != READ && this != LOCAL_READ;
    }
}
