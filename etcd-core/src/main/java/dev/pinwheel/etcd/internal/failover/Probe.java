package dev.pinwheel.etcd.internal.failover;

/** The requests that find out whether an endpoint works (F13). */
public enum Probe {
    /** Shows that a member runs. A running member answers this probe even without a quorum. */
    LIVENESS,
    /** Shows that a member reaches a quorum. Any other member fails this probe. */
    QUORUM;

    /** What the end of a probe says about the endpoint. */
    public enum Result {
        HEALTHY,
        /** The member itself says that it is not healthy. */
        UNHEALTHY,
        /** No response. */
        SILENT,
        /** The probe proves nothing, for example because the client was closed, or because a proxy answered. */
        INCONCLUSIVE
    }
}
