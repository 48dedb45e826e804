package dev.pinwheel.etcd;

/** What is known about a write that failed. */
public enum Outcome {
    /** The cluster has not applied the write and will not apply it. The write is safe to retry. */
    NOT_APPLIED,

    /**
     * The cluster may have applied the write, or some of the call's writes. It may also apply it later, even after
     * minutes, so a read does not prove that the write is safe to retry.
     *
     * <p>When the client abandons a write on a connection that has gone silent, it resets that connection, normally
     * within 2 s. Your kernel then discards the write instead of delivering it when the network recovers. This prevents
     * most late writes, but the write can still be applied if:
     *
     * <ul>
     *   <li>a paused member or a buffering proxy already has it;
     *   <li>the network recovers before the reset. The reset waits for other calls on the same connection, and comes
     *       later on a slow network, in an overloaded process, or after a large request;
     *   <li>its socket was closed within about 500 ms of sending it, as when a v2 write is cancelled or times out that
     *       quickly, or when you close the client;
     *   <li>the connection isn't reset at all. That can happen if you disable probes, use a third-party transport, or
     *       customize a transport's proxy, sockets or TLS provider.
     * </ul>
     */
    UNKNOWN
}
