package dev.pinwheel.etcd.internal.protocol;

/**
 * Where a response comes from. A part is 0 if the response does not say.
 *
 * @param cluster the id of the cluster
 * @param member the id of the member
 * @param term the raft term that the member knew
 */
public record Origin(long cluster, long member, long term) {

    /** The origin of a response that says nothing about it. */
    public static final Origin UNKNOWN = new Origin(0, 0, 0);
}
