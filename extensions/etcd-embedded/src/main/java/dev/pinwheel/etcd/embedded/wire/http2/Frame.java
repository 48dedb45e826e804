package dev.pinwheel.etcd.embedded.wire.http2;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An HTTP/2 frame without its padding.
 *
 * @param padding the number of padding bytes removed, which still count towards flow control
 */
@SuppressWarnings("ArrayRecordComponent") // Frames are never compared.
public record Frame(int type, int flags, int stream, byte[] payload, int padding) {
    // Types.
    public static final int DATA = 0;
    public static final int HEADERS = 1;
    public static final int PRIORITY = 2;
    public static final int RST_STREAM = 3;
    public static final int SETTINGS = 4;
    public static final int PUSH_PROMISE = 5;
    public static final int PING = 6;
    public static final int GOAWAY = 7;
    public static final int WINDOW_UPDATE = 8;
    public static final int CONTINUATION = 9;

    // Flags.
    public static final int ACK = 1;
    public static final int END_STREAM = 1;
    public static final int END_HEADERS = 4;
    public static final int PADDED = 8;
    public static final int HAS_PRIORITY = 0x20;

    // Settings.
    public static final int MAX_CONCURRENT_STREAMS = 3;
    public static final int INITIAL_WINDOW_SIZE = 4;
    public static final int MAX_FRAME_SIZE = 5;
    public static final int MAX_HEADER_LIST_SIZE = 6;

    /** The stream ID of connection-level frames. */
    public static final int CONNECTION = 0;

    /** The largest payload that every peer accepts. */
    public static final int MAX_PAYLOAD = 16_384;

    /** The length of the frame header. */
    public static final int HEADER_LENGTH = 9;

    static final int SETTING_LENGTH = Short.BYTES + Integer.BYTES;

    /** Creates a frame that had no padding. */
    public Frame(int type, int flags, int stream, byte[] payload) {
        this(type, flags, stream, payload, 0);
    }

    /** Returns a frame whose payload consists of 32-bit numbers. */
    public static Frame ofNumbers(int type, int stream, int... numbers) {
        ByteBuffer payload = ByteBuffer.allocate(numbers.length * Integer.BYTES);
        payload.asIntBuffer().put(numbers);
        return new Frame(type, 0, stream, payload.array());
    }

    /** Returns a SETTINGS frame with one setting, whose value is an unsigned 32-bit number. */
    public static Frame ofSetting(int name, long value) {
        return ofSettings(Map.of(name, value));
    }

    /** Returns a SETTINGS frame. The values are unsigned 32-bit numbers. */
    public static Frame ofSettings(Map<Integer, Long> settings) {
        ByteBuffer payload = ByteBuffer.allocate(settings.size() * SETTING_LENGTH);
        settings.forEach((name, value) -> payload.putShort(name.shortValue()).putInt(value.intValue()));
        return new Frame(SETTINGS, 0, CONNECTION, payload.array());
    }

    public boolean hasFlag(int flag) {
        return (flags & flag) != 0;
    }

    /** Returns the number at the start of the payload, such as the error code of RST_STREAM. */
    public int number() {
        return ByteBuffer.wrap(payload).getInt();
    }

    /** Returns a SETTINGS frame's values, keyed by identifier. They are unsigned 32-bit numbers. */
    public Map<Integer, Long> settings() {
        Map<Integer, Long> settings = new LinkedHashMap<>();
        ByteBuffer unread = ByteBuffer.wrap(payload);
        while (unread.hasRemaining()) {
            settings.put((int) unread.getShort(), Integer.toUnsignedLong(unread.getInt()));
        }
        return settings;
    }

    /** Returns how many bytes this DATA frame consumes from the flow-control windows. */
    public int windowSize() {
        return payload.length + padding;
    }

    /** Returns the frame in wire format. */
    public byte[] encoded() {
        return ByteBuffer.allocate(HEADER_LENGTH + payload.length)
                .putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload)
                .array();
    }
}
