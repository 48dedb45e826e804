package dev.pinwheel.etcd.internal.v3.wire;

/** Reads the cluster id and the raft term of any response, without reading the rest of it. */
public final class Origins {
    private static final int HEADER_TAG = 1 << 3 | ProtoReader.LENGTH_DELIMITED;

    private Origins() {}

    /** Makes a value of the two numbers. */
    @FunctionalInterface
    public interface Factory<T> {
        T of(long cluster, long term);
    }

    /**
     * Reads the header of the message that begins at {@code start}. etcd writes it first.
     *
     * @param unknown the result for a message without a valid header; whatever reads the message reports that
     */
    public static <T> T read(byte[] data, int start, Factory<T> factory, T unknown) {
        if (data.length <= start || data[start] != HEADER_TAG) {
            return unknown;
        }
        try {
            ProtoReader message = new ProtoReader(data, start, data.length);
            message.next();
            ProtoReader header = message.message();
            long cluster = 0;
            long term = 0;
            while (header.next()) {
                switch (header.field()) {
                    case 1 -> cluster = header.number();
                    case 4 -> term = header.number();
                    default -> header.skip();
                }
            }
            return factory.of(cluster, term);
        } catch (MalformedMessageException invalid) {
            return unknown;
        }
    }
}
