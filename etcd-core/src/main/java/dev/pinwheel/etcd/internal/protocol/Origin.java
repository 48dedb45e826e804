package dev.pinwheel.etcd.internal.protocol;

/**
 * Identifies the sender of a response. Each component is 0 if the response does not include it.
 *
 * @param cluster the cluster ID
 * @param member the member ID
 * @param term the member's Raft term
 */
public record Origin(long cluster, long member, long term) {

    /** The origin of a response that does not identify its sender. */
    public static final Origin UNKNOWN = new Origin(0, 0, 0);
}
