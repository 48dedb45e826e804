package dev.pinwheel.etcd.internal.v3.wire;

/** Makes the read that asks a quorum for the cluster's revision, with a key that the user may read. */
public final class QuorumReads {
    private static final int KEY = 1;
    private static final int COUNT_ONLY = 9;

    private QuorumReads() {}

    /** Returns a {@code RangeRequest} that counts the first key of the client's own one at {@code start}. */
    public static byte[] ofFirstKey(byte[] range, int start) {
        try {
            ProtoReader reader = new ProtoReader(range, start, range.length);
            reader.next(); // The client writes the key first.
            return new ProtoWriter()
                    .bytes(KEY, reader.bytes())
                    .flag(COUNT_ONLY, true)
                    .toGrpcMessage();
        } catch (MalformedMessageException impossible) {
            throw new IllegalArgumentException("the client has written a range without a key", impossible);
        }
    }
}
