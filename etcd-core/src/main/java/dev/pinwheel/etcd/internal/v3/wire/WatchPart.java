package dev.pinwheel.etcd.internal.v3.wire;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The first changes of a response that is still arriving, as a response of their own.
 *
 * <p>etcd can put the changes of a thousand revisions into one response of more than a gigabyte. It cuts such responses
 * itself if a watch asks for that, but then needs many seconds for many small changes. So the client cuts them.
 *
 * @param first where the first change of the response begins
 * @param last where the first change after the part begins
 */
record WatchPart(int first, int last) {
    /** Shorter parts would cost more time than memory. */
    static final int SPLIT_THRESHOLD = 256 * 1024;

    private static final int CHANGE = 11;
    private static final byte[] IS_CANCELED = {4 << 3 | ProtoReader.VARINT, 1};
    private static final byte[] IS_FRAGMENT = {7 << 3 | ProtoReader.VARINT, 1};

    /**
     * Takes the changes out of a response, except for the last one that has begun: the rest has a change, too. Empty if
     * none has begun.
     *
     * @param data begins with what has arrived
     */
    static Optional<WatchPart> of(byte[] data, int arrived) {
        int first = 0; // Where the first change begins.
        int last = -1; // Where the last one begins.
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
            // The field has not arrived completely. If it is malformed, the reader of the whole rest says so.
        }
        return last >= 0 ? Optional.of(new WatchPart(first, last)) : Optional.empty();
    }

    /** Returns how much shorter the rest of the response is. */
    int length() {
        return last - first;
    }

    /** Returns the part as a response, which says like those of etcd that more follows. */
    byte[] message(byte[] data) {
        return ByteBuffer.allocate(last + IS_FRAGMENT.length)
                .put(data, 0, first)
                .put(IS_FRAGMENT)
                .put(data, first, last - first)
                .array();
    }

    /** Returns a response without changes, which says that they were {@link WatchResponse#isTooLarge() too large}. */
    byte[] tooLarge(byte[] data) {
        return ByteBuffer.allocate(first + IS_CANCELED.length + IS_FRAGMENT.length)
                .put(data, 0, first)
                .put(IS_CANCELED)
                .put(IS_FRAGMENT)
                .array();
    }

    /** Returns the beginning of the rest, with the fields before the first change, such as the id of the watch. */
    byte[] rest(byte[] data, int arrived) {
        return ByteBuffer.allocate(first + arrived - last)
                .put(data, 0, first)
                .put(data, last, arrived - last)
                .array();
    }
}
