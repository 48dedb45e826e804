package dev.pinwheel.etcd.internal.v3.wire;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The leading events of a partially received watch response, which can be split off as a response of their own.
 *
 * <p>etcd can pack the events of a thousand revisions into one response of more than a gigabyte. It can fragment these
 * responses on request, but that takes many seconds if there are many small events, so the client splits them itself.
 *
 * @param first the offset of the response's first event
 * @param last the offset of the first event after this part
 */
record WatchPart(int first, int last) {
    /** The number of bytes to buffer before splitting. Smaller parts would cost time without saving much memory. */
    static final int SPLIT_THRESHOLD = 256 * 1024;

    private static final int CHANGE = 11;
    private static final byte[] IS_CANCELED = {4 << 3 | ProtoReader.VARINT, 1};
    private static final byte[] IS_FRAGMENT = {7 << 3 | ProtoReader.VARINT, 1};

    /**
     * Finds the events that can be split off. Excludes the last event that has started to arrive, so that the remainder
     * always contains at least one. Returns empty if no event has started to arrive.
     *
     * @param data a buffer whose first {@code arrived} bytes are the response so far
     */
    static Optional<WatchPart> of(byte[] data, int arrived) {
        int first = 0; // The offset of the first event.
        int last = -1; // The offset of the last event.
        try {
            ProtoReader reader = new ProtoReader(data, 0, arrived);
            for (int field = 0; reader.next(); field = arrived - reader.remaining()) {
                if (reader.field() == CHANGE) {
                    first = last < 0 ? field : first;
                    last = field;
                } else if (last >= 0) {
                    break;
                }
                reader.skip();
            }
        } catch (MalformedMessageException incomplete) {
            // The last field is still incomplete. If it is actually malformed, decoding the remainder will report that.
        }
        return last >= 0 ? Optional.of(new WatchPart(first, last)) : Optional.empty();
    }

    /** Returns the number of bytes that this part removes from the response. */
    int length() {
        return last - first;
    }

    /** Encodes this part as a response with etcd's {@code fragment} flag set, which indicates that more follows. */
    byte[] message(byte[] data) {
        return ByteBuffer.allocate(last + IS_FRAGMENT.length)
                .put(data, 0, first)
                .put(IS_FRAGMENT)
                .put(data, first, last - first)
                .array();
    }

    /** Encodes a placeholder response with no events, for which {@link WatchResponse#isTooLarge()} is true. */
    byte[] tooLarge(byte[] data) {
        return ByteBuffer.allocate(first + IS_CANCELED.length + IS_FRAGMENT.length)
                .put(data, 0, first)
                .put(IS_CANCELED)
                .put(IS_FRAGMENT)
                .array();
    }

    /**
     * Returns the received bytes without this part's events. Keeps the fields before the first event, such as the watch
     * ID.
     */
    byte[] rest(byte[] data, int arrived) {
        return ByteBuffer.allocate(first + arrived - last)
                .put(data, 0, first)
                .put(data, last, arrived - last)
                .array();
    }
}
