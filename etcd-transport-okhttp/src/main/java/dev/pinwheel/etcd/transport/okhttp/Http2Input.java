package dev.pinwheel.etcd.transport.okhttp;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * Filters an HTTP/2 connection's input to work around OkHttp's handling of the stream limit, refused streams and EOF.
 * Also lets {@link MeasuringPings} delay pings.
 *
 * <p>MAX_CONCURRENT_STREAMS is an unsigned 32-bit integer, and etcd sends the maximum value. OkHttp reads that as -1,
 * and opens a new connection for nearly every request, so this class clears the value's highest bit.
 *
 * <p>OkHttp reports REFUSED_STREAM both for a reset with that code and for a stream above a GOAWAY's last stream ID,
 * but only the latter proves that the request was not processed. To tell them apart, this class changes the reset's
 * code to SETTINGS_TIMEOUT, which never applies to streams.
 *
 * <p>On EOF inside a HEADERS frame, OkHttp accepts the partial headers, so the response may look complete. On EOF
 * between frames, it reports that the server cancelled every stream. This class therefore throws at EOF, and OkHttp
 * reports that exception instead.
 *
 * <p>A proxy's CONNECT responses may precede the first frame, so nothing is modified until the header of the server's
 * initial SETTINGS frame has been read.
 *
 * <p>Only one thread may read.
 */
final class Http2Input extends FilterInputStream {
    /** OkHttp's message for a REFUSED_STREAM reset, after this class has replaced the error code. */
    static final String REFUSED = "stream was reset: SETTINGS_TIMEOUT";

    static final int DEFAULT_WINDOW = 65_535;

    private static final int HEADER_LENGTH = 9;
    private static final int TYPE_AT = 3;
    private static final int FLAGS_AT = 4;
    private static final int END_HEADERS = 4;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PUSH_PROMISE = 5;
    private static final int GOAWAY = 7;
    private static final int CONTINUATION = 9;
    private static final int LAST_BYTE_OF_CODE = HEADER_LENGTH + 3;
    private static final int INTERNAL_ERROR = 2;
    private static final int SETTINGS_TIMEOUT = 4;
    private static final int REFUSED_STREAM = 7;
    private static final int SETTING_LENGTH = 6;
    private static final int MAX_CONCURRENT_STREAMS = 3;
    private static final int INITIAL_WINDOW_SIZE = 4;
    private static final int HIGHEST_BIT = 0x80;

    private final Http2Start start = new Http2Start();
    private final MeasuringPings pings;
    private int position; // The offset in the current frame, including its header.
    private int payloadLength;
    private int type;
    private boolean isWithinHeaders;
    private int setting;
    private int maxStreams = Integer.MAX_VALUE;
    private int window = DEFAULT_WINDOW; // Parsed byte by byte, then copied to initialWindow at the frame's end.
    private volatile int initialWindow = DEFAULT_WINDOW;
    private final StreamLimit limit = new StreamLimit();
    private volatile boolean isGoingAway;

    Http2Input(InputStream received) {
        this(received, new MeasuringPings(System::nanoTime));
    }

    Http2Input(InputStream received, MeasuringPings pings) {
        super(received);
        this.pings = pings;
    }

    StreamLimit limit() {
        return limit;
    }

    /** Returns the server's SETTINGS_INITIAL_WINDOW_SIZE. */
    int initialWindow() {
        return initialWindow;
    }

    /** Returns whether the server has sent GOAWAY. */
    boolean isGoingAway() {
        return isGoingAway;
    }

    /** The only {@code read} overload that OkHttp calls. */
    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        int shown = position == 0 && !isWithinHeaders ? pings.showIfDue(bytes, offset, length) : 0;
        if (shown > 0) {
            return shown;
        }
        int count = receive(bytes, offset, length);
        int end = offset + count;
        int at = start.hasFrames() ? offset : passStart(bytes, offset, end);
        while (at < end) {
            if (position == 0) {
                pings.hideIfEarly(bytes, at, end);
            }
            if (position < HEADER_LENGTH) {
                readHeader(bytes[at] & 0xff);
            } else if (type == SETTINGS) {
                bytes[at] = (byte) corrected(bytes[at] & 0xff);
            } else if (type == RST_STREAM) {
                bytes[at] = position == LAST_BYTE_OF_CODE ? replacedCode(bytes[at]) : bytes[at];
            } else {
                int skipped = Math.min(end - at, HEADER_LENGTH + payloadLength - position) - 1;
                at += skipped;
                position += skipped;
            }
            at++;
            position++;
            endFrameIfComplete();
        }
        return count;
    }

    /** Returns the index of the first byte after the header of the first frame, or else {@code end}. */
    private int passStart(byte[] bytes, int from, int end) {
        int at = start.follow(bytes, from, end);
        if (start.hasFrames()) {
            type = SETTINGS;
            payloadLength = start.settingsLength();
            position = HEADER_LENGTH;
            endFrameIfComplete();
        }
        return at;
    }

    private int receive(byte[] bytes, int offset, int length) throws IOException {
        try {
            int count = in.read(bytes, offset, length);
            if (count < 0) {
                throw new IOException("the connection was closed"); // OkHttp would ignore an EOFException.
            }
            return count;
        } catch (IOException ended) {
            limit.end(ended);
            throw ended;
        }
    }

    private void endFrameIfComplete() {
        if (position != HEADER_LENGTH + payloadLength) {
            return;
        }
        position = 0;
        if (type == GOAWAY) {
            isGoingAway = true;
        }
        initialWindow = window;
        limit.set(maxStreams);
    }

    private static byte replacedCode(byte code) {
        return switch (code) {
            case REFUSED_STREAM -> SETTINGS_TIMEOUT;
            case SETTINGS_TIMEOUT -> INTERNAL_ERROR;
            default -> code;
        };
    }

    private void readHeader(int next) {
        if (position < TYPE_AT) {
            payloadLength = position == 0 ? next : payloadLength << 8 | next;
        } else if (position == TYPE_AT) {
            type = next;
        } else if (position == FLAGS_AT) {
            isWithinHeaders =
                    (type == HEADERS || type == PUSH_PROMISE || type == CONTINUATION) && (next & END_HEADERS) == 0;
        }
    }

    /**
     * Parses one byte of a SETTINGS payload, and returns the byte to pass to OkHttp. Each setting has a two-byte
     * identifier and a four-byte value.
     */
    private int corrected(int next) {
        int place = (position - HEADER_LENGTH) % SETTING_LENGTH;
        if (place < 2) {
            setting = place == 0 ? next : setting << 8 | next;
        }
        if (place >= 2 && setting == INITIAL_WINDOW_SIZE) {
            window = place == 2 ? next : window << 8 | next;
        }
        if (place < 2 || setting != MAX_CONCURRENT_STREAMS) {
            return next;
        }
        int part = place == 2 ? next & ~HIGHEST_BIT : next;
        maxStreams = place == 2 ? part : maxStreams << 8 | part;
        return part;
    }
}
