package dev.pinwheel.etcd.internal.v3.wire;

import dev.pinwheel.etcd.internal.protocol.Origin;

/** Extracts fields from the header of any response, without decoding the rest. */
public final class OriginReader {
    private static final int HEADER_TAG = 1 << 3 | ProtoReader.LENGTH_DELIMITED;

    private OriginReader() {}

    /**
     * Decodes the header of the message at offset {@code start}. etcd always writes the header first.
     *
     * <p>Returns {@link Origin#UNKNOWN} if there is no valid header. Reporting that error is left to the code that
     * decodes the full message.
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

    /** Like {@link #read}, but returns the header's revision, or 0 if there is no valid header. */
    public static long revision(byte[] data, int start) {
        if (data.length <= start || data[start] != HEADER_TAG) {
            return 0;
        }
        try {
            ProtoReader message = new ProtoReader(data, start, data.length);
            message.next();
            ProtoReader header = message.message();
            return header.next(3) ? header.number() : 0;
        } catch (MalformedMessageException invalid) {
            return 0;
        }
    }
}
