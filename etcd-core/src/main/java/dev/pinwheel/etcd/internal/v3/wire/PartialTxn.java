package dev.pinwheel.etcd.internal.v3.wire;

/** Scans a {@code Txn} response that has not arrived completely. */
public final class PartialTxn {
    private static final int RESULTS_FIELD = 3;

    private PartialTxn() {}

    /**
     * Counts the complete results of the response at offset {@code start}. That is also the index of the operation
     * whose result is arriving.
     */
    public static int completeResults(byte[] data, int start) {
        ProtoReader reader = new ProtoReader(data, start, data.length);
        int results = 0;
        try {
            while (reader.next(RESULTS_FIELD)) {
                reader.skip();
                results++;
            }
            return results;
        } catch (MalformedMessageException truncated) {
            return results;
        }
    }
}
