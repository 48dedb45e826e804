package dev.pinwheel.etcd.internal.v3.wire;

import java.util.Optional;

/**
 * The result in which an incomplete {@code Txn} response ends.
 *
 * @param operation the index of the result's operation
 * @param resultBytes the full size of the result
 */
public record PartialTxn(int operation, long resultBytes) {
    private static final int RESULTS_FIELD = 3;

    /** Scans the response at offset {@code start}. Returns empty if the data does not end inside a result. */
    public static Optional<PartialTxn> read(byte[] data, int start) {
        ProtoReader reader = new ProtoReader(data, start, data.length);
        try {
            for (int operation = 0; reader.next(RESULTS_FIELD); operation++) {
                long size = reader.varint();
                if (size > reader.remaining()) {
                    return Optional.of(new PartialTxn(operation, size));
                }
                reader.advance(size);
            }
            return Optional.empty();
        } catch (MalformedMessageException endsInAnotherField) {
            return Optional.empty();
        }
    }
}
