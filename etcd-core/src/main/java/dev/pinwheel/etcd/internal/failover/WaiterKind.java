package dev.pinwheel.etcd.internal.failover;

/** What waits for a connection: which answers it needs, and where else it could go. */
public enum WaiterKind {
    /** A request that needs a leader. */
    CALL,
    /** A request that any running member can answer. */
    LOCAL_CALL,
    /** A request whose deadline is too short for the usual steps. Its race moves nothing else. */
    SHORT_CALL,
    /** A request for this very target, which can only take another connection. */
    MEMBER_CALL,
    STREAM,
    /** A stream over HTTP/1.1. A probe takes another socket, and so says nothing about this one. */
    POLL,
    /** Recent reads that the member has answered from its own copy, as it also does if it is cut off. */
    LOCAL_READS;

    /** Returns whether the connection has to pass this probe, and the settings allow it. */
    public boolean needs(Probe probe, ProbeSettings settings) {
        boolean isLiveness = probe == Probe.LIVENESS;
        return switch (this) {
            case CALL -> settings.hasLivenessProbes();
            case LOCAL_CALL, SHORT_CALL, MEMBER_CALL -> isLiveness && settings.hasLivenessProbes();
            case STREAM, POLL -> isLiveness ? settings.hasLivenessProbes() : settings.hasQuorumProbes();
            case LOCAL_READS -> !isLiveness && settings.hasQuorumProbes();
        };
    }

    /** Returns the probe that another target has to pass. A stream stays for long, so it moves only to a quorum. */
    public Probe probeForOthers(Probe failed) {
        return isRequest() ? failed : Probe.QUORUM;
    }

    /** Whether a response is overdue. */
    public boolean isRequest() {
        return this != STREAM && this != POLL && this != LOCAL_READS;
    }

    /** Whether it could go to another target. */
    public boolean mayLeave() {
        return this != MEMBER_CALL;
    }

    /** Whether it could take a new connection to the same target. */
    public boolean mayReconnect() {
        return this != POLL && this != LOCAL_READS;
    }
}
