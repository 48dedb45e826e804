package dev.pinwheel.etcd.transport.okhttp;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * Reads an HTTP/2 connection, and corrects what OkHttp would misread: the limit of concurrent streams, refused streams,
 * and the end of the connection. It also lets {@link MeasuringPings} delay pings.
 *
 * <p>The limit is an unsigned number of 32 bits, and etcd sends the largest one. OkHttp reads that as -1, and then
 * opens a new connection for nearly every request. This class clears the highest bit of the limit in SETTINGS frames.
 *
 * <p>OkHttp reports REFUSED_STREAM both for that code and for a stream above the last id of a GOAWAY, but only the
 * latter proves anything. So this class replaces the code of the reset with SETTINGS_TIMEOUT, which is not for streams.
 *
 * <p>If a connection ends within a HEADERS frame, OkHttp takes the headers so far for all of them, and the response may
 * seem complete. If it ends between two frames, OkHttp reports that the server has cancelled each stream. So this class
 * throws an exception, which OkHttp reports instead.
 *
 * <p>A proxy's responses to CONNECT come before the first frame. This class changes no byte until it has passed them,
 * and has seen the header of the SETTINGS frame with which each server begins.
 *
 * <p>Only one thread may read.
 */
final class Http2Input extends FilterInputStream {
    /** OkHttp's message for a stream that the server has reset with REFUSED_STREAM. */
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
    private int position; // In the current frame, whose header counts.
    private int payloadLength;
    private int type;
    private boolean isWithinHeaders;
    private int setting;
    private int maxStreams = Integer.MAX_VALUE;
    private int window = DEFAULT_WINDOW; // Incomplete within a frame.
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

    /** Returns the window that the server gives a new stream. */
    int initialWindow() {
        return initialWindow;
    }

    /** Returns whether the server has sent GOAWAY. */
    boolean isGoingAway() {
        return isGoingAway;
    }

    /** Reads in the only way that OkHttp uses. */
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
                throw new IOException("the connection ended"); // OkHttp would ignore an EOFException.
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

    /** A setting consists of two bytes for its name, and four for its value. */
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
