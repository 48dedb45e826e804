package dev.pinwheel.etcd;

/** Which endpoint calls prefer after a sync. */
public enum EndpointSelection {
    /** A random one, so that many clients spread over the members. */
    RANDOM,
    /**
     * The leader's, which saves writes one hop. A sync fails with {@link NoLeaderException} if no leader is known.
     *
     * <p>If the leader's endpoint is suspect, the client prefers it only after it responds to a probe, which can be
     * after the sync has returned.
     */
    LEADER
}
