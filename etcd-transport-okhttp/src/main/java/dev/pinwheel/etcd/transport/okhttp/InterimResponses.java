package dev.pinwheel.etcd.transport.okhttp;

import java.io.IOException;
import java.io.InputStream;

/** Drops interim (1xx) responses over HTTP/1.1. OkHttp 4 fails if there are several before a response. */
final class InterimResponses {
    private static final int STATUS_AT = "HTTP/1.1 ".length();
    private static final int STATUS_END = STATUS_AT + 3;
    private static final int UNKNOWN = -1;

    private InterimResponses() {}

    /** Reads the start of the final response, skipping any interim responses. Returns -1 at EOF. */
    static int skip(InputStream received, byte[] bytes, int offset, int length) throws IOException {
        int count = received.read(bytes, offset, length);
        while (count > 0) {
            int end = endOfInterim(bytes, offset, offset + count);
            if (end == offset) {
                return count;
            }
            if (end != UNKNOWN) {
                count -= end - offset;
                System.arraycopy(bytes, end, bytes, offset, count);
            } else if (count == length) {
                return count; // Too long for the buffer. Pass it on, since OkHttp can skip one interim response.
            }
            if (end == UNKNOWN || count == 0) {
                int more = received.read(bytes, offset + count, length - count);
                if (more < 0) {
                    return count > 0 ? count : more;
                }
                count += more;
            }
        }
        return count;
    }

    /**
     * Returns the index just after the interim response at {@code from}. Returns {@code from} if the response is not
     * interim, and {@code UNKNOWN} if more bytes are needed.
     */
    private static int endOfInterim(byte[] bytes, int from, int to) {
        boolean hasStatus = to - from >= STATUS_END;
        if (hasStatus && (bytes[from + STATUS_AT] != '1' || isUpgrade(bytes, from + STATUS_AT))) {
            return from;
        }
        int lineStart = from;
        for (int i = from; i < to; i++) {
            if (bytes[i] == '\n') {
                boolean isEmpty = i == lineStart || (i == lineStart + 1 && bytes[lineStart] == '\r');
                if (isEmpty || !hasStatus) {
                    return hasStatus ? i + 1 : from;
                }
                lineStart = i + 1;
            }
        }
        return UNKNOWN;
    }

    /** Whether a 1xx status is 101, which is passed through for {@link HeadInterceptor} to reject. */
    private static boolean isUpgrade(byte[] bytes, int statusAt) {
        return bytes[statusAt + 1] == '0' && bytes[statusAt + 2] == '1';
    }
}
