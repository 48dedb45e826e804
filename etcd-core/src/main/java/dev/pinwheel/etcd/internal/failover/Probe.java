package dev.pinwheel.etcd.internal.failover;

/** The kinds of request that check an endpoint's health (F13). */
public enum Probe {
    /** Checks that a member is running. It succeeds even without a quorum. */
    LIVENESS,
    /** Checks that a member can reach a quorum. */
    QUORUM;

    /** What a completed probe shows about the endpoint. */
    public enum Result {
        HEALTHY,
        /** The member itself says that it is not healthy. */
        UNHEALTHY,
        /** No response. */
        SILENT,
        /** The probe proves nothing, for example because the client was closed, or because a proxy responded. */
        INCONCLUSIVE
    }
}
