package dev.pinwheel.etcd.internal.failover;

/** The requests that find out whether an endpoint works (F13). */
public enum Probe {
    /** Every running member answers it, even without a quorum. */
    LIVENESS,
    /** Only a member that reaches a quorum answers it well. */
    QUORUM;

    /** What the end of a probe says about the endpoint. */
    public enum Result {
        HEALTHY,
        /** The member itself says that it is not healthy. */
        UNHEALTHY,
        /** No response. */
        SILENT,
        /** Nothing, for example because the client was closed, or because a proxy answered. */
        INCONCLUSIVE
    }
}
