package dev.pinwheel.etcd.internal.v3.wire;

import dev.pinwheel.etcd.internal.protocol.Origin;

/** Reads the ids and the raft term of any response, without reading the rest of it. */
public final class OriginReader {
    private static final int HEADER_TAG = 1 << 3 | ProtoReader.LENGTH_DELIMITED;

    private OriginReader() {}

    /**
     * Reads the header of the message that begins at {@code start}. etcd writes it first.
     *
     * <p>The origin is unknown if the message has no valid header; whatever reads the message reports that
     */
    public static Origin read(byte[] data, int start) {
        if (data.length <= start || data[start] != HEADER_TAG) {
            return Origin.UNKNOWN;
        }
        try {
            ProtoReader message = new ProtoReader(data, start, data.length);
            message.next();
            ProtoReader header = message.message();
            long cluster = 0;
            long member = 0;
            long term = 0;
            while (header.next()) {
                switch (header.field()) {
                    case 1 -> cluster = header.number();
                    case 2 -> member = header.number();
                    case 4 -> term = header.number();
                    default -> header.skip();
                }
            }
            return new Origin(cluster, member, term);
        } catch (MalformedMessageException invalid) {
            return Origin.UNKNOWN;
        }
    }
}
