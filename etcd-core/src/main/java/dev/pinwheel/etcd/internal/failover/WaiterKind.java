package dev.pinwheel.etcd.internal.failover;

/**
 * The kind of call or stream that waits on a connection. The kind decides which probes the connection has to pass, and
 * where the call or stream can go if the connection fails them.
 */
public enum WaiterKind {
    /** A request that needs a leader. */
    CALL,
    /** A request that any running member can serve. */
    LOCAL_CALL,
    /**
     * A request whose deadline is too short for normal probing, so it abandons a silent target sooner. That does not
     * make the target suspect, and other calls and streams keep using it.
     */
    SHORT_CALL,
    /** A request for one specific member. It can move to a new connection, but not to another target. */
    MEMBER_CALL,
    STREAM,
    /** A stream over HTTP/1.1. Probes use a different socket, so they cannot show whether the stream's socket works. */
    POLL,
    /**
     * Represents recent reads that the member served from its local data. A partitioned member still serves these
     * reads, so only a quorum probe shows whether they are up to date.
     */
    LOCAL_READS;

    /** Returns whether this kind of waiter needs its connection to pass the probe, and the settings allow the probe. */
    public boolean needs(Probe probe, ProbeSettings settings) {
        boolean isLiveness = probe == Probe.LIVENESS;
        return switch (this) {
            case CALL -> settings.hasLivenessProbes();
            case LOCAL_CALL, SHORT_CALL, MEMBER_CALL -> isLiveness && settings.hasLivenessProbes();
            case STREAM, POLL -> isLiveness ? settings.hasLivenessProbes() : settings.hasQuorumProbes();
            case LOCAL_READS -> !isLiveness && settings.hasQuorumProbes();
        };
    }

    /**
     * Returns the probe that another target has to pass before the waiter moves there. A stream stays with its target
     * for a long time, so it moves only to a member that reaches a quorum.
     */
    public Probe probeForOthers(Probe failed) {
        return isRequest() ? failed : Probe.QUORUM;
    }

    /** Whether the waiter is a request with an overdue response, as opposed to a stream or already completed reads. */
    public boolean isRequest() {
        return this != STREAM && this != POLL && this != LOCAL_READS;
    }

    /** Whether the waiter could move to another target. */
    public boolean mayLeave() {
        return this != MEMBER_CALL;
    }

    /** Whether the waiter could move to a new connection to the same target. */
    public boolean mayReconnect() {
        return this != POLL;
    }
}
