package dev.pinwheel.etcd.transport.okhttp;

import java.nio.ByteBuffer;

/**
 * Finds the first frame on an HTTP/2 connection. Skips any proxy responses, then expects a SETTINGS frame header. If it
 * finds anything else, {@link #hasFrames} stays false. Not thread-safe.
 */
final class Http2Start {
    private static final int HEADER_LENGTH = 9;
    private static final int SETTINGS = 4;
    private static final int SETTING_LENGTH = 6;

    private final Http1Framing proxy = new Http1Framing();
    private final ByteBuffer header = ByteBuffer.allocate(HEADER_LENGTH);
    private boolean hasFrames;

    /** Whether the header of the first SETTINGS frame has been read. */
    boolean hasFrames() {
        return hasFrames;
    }

    /** Returns the length of the first frame's payload. */
    int settingsLength() {
        return header.getInt(0) >>> Byte.SIZE;
    }

    /** Reads bytes up to the first frame's payload. Returns the index of its first byte, or else {@code end}. */
    int follow(byte[] bytes, int from, int end) {
        int at = from;
        while (at < end && header.hasRemaining()) {
            if (!proxy.isComplete()) {
                at = proxy.follow(bytes, at, end);
            } else if (header.position() == 0 && bytes[at] == 'H') {
                // 'H' starts a proxy's HTTP/1 response, whereas a SETTINGS frame would start with a zero byte.
                proxy.expectResponse("CONNECT");
            } else {
                header.put(bytes[at]);
                at++;
            }
        }
        hasFrames = !header.hasRemaining() && isHeaderOfSettings();
        return hasFrames ? at : end;
    }

    /** A header has three bytes for the length, one for the type, one for the flags, and four for the stream. */
    private boolean isHeaderOfSettings() {
        boolean isAck = (header.get(4) & 1) != 0;
        int stream = header.getInt(5) & Integer.MAX_VALUE;
        return settingsLength() % SETTING_LENGTH == 0 && header.get(3) == SETTINGS && !isAck && stream == 0;
    }
}
