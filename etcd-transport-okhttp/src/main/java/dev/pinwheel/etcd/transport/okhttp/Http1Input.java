package dev.pinwheel.etcd.transport.okhttp;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * Reads an HTTP/1.1 connection, and tracks where each response ends.
 *
 * <p>OkHttp reads ahead into a private buffer. If a server sends extra bytes after a response, they stay in that
 * buffer, and OkHttp mistakes them for the next response. A connection is therefore reusable only if the received bytes
 * end exactly where the response ends.
 *
 * <p>Not thread-safe.
 */
final class Http1Input extends FilterInputStream {
    private final Http1Framing framing = new Http1Framing();
    private boolean hasSurplus;
    private boolean ended;
    private long lastReadAt = System.nanoTime();

    Http1Input(InputStream received) {
        super(received);
    }

    /** Prepares for the response to a request that is about to be sent. */
    void expectResponse(String method) {
        framing.expectResponse(method);
    }

    /** Whether the last response is complete, nothing has been received after it, and it did not announce a close. */
    boolean isReusable() {
        return framing.isComplete() && !hasSurplus && !framing.announcesClose();
    }

    /** Returns the time since bytes were received. */
    long idleNanos() {
        return System.nanoTime() - lastReadAt;
    }

    /** Whether the connection has ended or failed. */
    boolean hasEnded() {
        return ended;
    }

    /** The only {@code read} overload that OkHttp calls. */
    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        ended = true; // Stays true if the read throws or reaches EOF.
        int count = in.read(bytes, offset, length);
        if (count > 0) {
            ended = false;
            lastReadAt = System.nanoTime();
            hasSurplus |= framing.follow(bytes, offset, offset + count) < offset + count;
        }
        return count;
    }
}
