package dev.pinwheel.etcd.v3.kv;

import java.util.Objects;

/** A response header: which member responded, and its store revision. */
public final class Header {
    private final long clusterId;
    private final long memberId;
    private final long revision;
    private final long raftTerm;

    private Header(long clusterId, long memberId, long revision, long raftTerm) {
        this.clusterId = clusterId;
        this.memberId = memberId;
        this.revision = revision;
        this.raftTerm = raftTerm;
    }

    /**
     * Returns a header with these values, for example for a test.
     *
     * @param clusterId an unsigned number, as etcd sends it
     * @param memberId an unsigned number, as etcd sends it
     * @throws IllegalArgumentException if the revision is negative
     */
    public static Header of(long clusterId, long memberId, long revision, long raftTerm) {
        return new Header(clusterId, memberId, Revisions.require("revision", revision), raftTerm);
    }

    /** Returns the ID of the cluster in hexadecimal, as etcdctl shows it. */
    public String clusterId() {
        return Long.toHexString(clusterId);
    }

    /** Returns the ID of the member in hexadecimal, as etcdctl shows it. */
    public String memberId() {
        return Long.toHexString(memberId);
    }

    /** Returns the revision of the store after the request. */
    public long revision() {
        return revision;
    }

    /** Returns the Raft term, which grows with every election. */
    public long raftTerm() {
        return raftTerm;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Header that
                && clusterId == that.clusterId
                && memberId == that.memberId
                && revision == that.revision
                && raftTerm == that.raftTerm;
    }

    @Override
    public int hashCode() {
        return Objects.hash(clusterId, memberId, revision, raftTerm);
    }

    @Override
    public String toString() {
        return "Header[revision " + revision + ", member " + memberId() + ", cluster " + clusterId() + ", term "
                + raftTerm + "]";
    }
}
