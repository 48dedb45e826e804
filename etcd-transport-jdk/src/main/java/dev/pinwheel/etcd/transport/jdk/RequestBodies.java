package dev.pinwheel.etcd.transport.jdk;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;

/**
 * Sends the bodies of all requests of a connection as far as the server's windows allow, and as fast as the socket
 * takes them. So a server that stops reading costs no copies of bodies, whatever its windows are. Not thread-safe.
 */
final class RequestBodies {
    /** Bodies wait while this many bytes wait for the socket. */
    private static final int MAX_WAITING = 128 * 1024;

    private final Deque<RequestBody> blocked = new ArrayDeque<>(); // By the windows, or by the socket.
    private boolean waitsForSocket;
    private long window = Frames.DEFAULT_WINDOW;
    private long streamWindow = Frames.DEFAULT_WINDOW;

    /** Begins the body of a new stream. */
    void begin(RequestBody body, int stream) {
        body.stream = stream;
        body.window = streamWindow;
    }

    /** Adds as many frames as it may. The others follow with {@link #sendBlocked} and {@link #refill}. */
    void send(RequestBody body, FrameBuffer out) {
        window -= body.send(Math.min(window, MAX_WAITING - out.size()), out);
        if (body.hasUnsent()) {
            blocked.add(body);
            waitsForSocket |= out.size() >= MAX_WAITING;
        }
    }

    boolean isBlocked() {
        return !blocked.isEmpty();
    }

    /** Drops what is left of a body. */
    void drop(RequestBody body) {
        if (body.hasUnsent()) {
            blocked.remove(body);
        }
        body.drop();
    }

    /** Goes on with an empty buffer, if the last one was full. */
    void refill(FrameBuffer out) {
        if (waitsForSocket) {
            waitsForSocket = false;
            sendBlocked(out);
        }
    }

    void sendBlocked(FrameBuffer out) {
        for (int count = blocked.size(); count > 0; count--) {
            send(blocked.remove(), out);
        }
    }

    /** The server has changed the size of the windows of all streams. */
    void resize(long size, Collection<Stream> open) throws Http2Exception {
        requireWindow(size);
        long wider = size - streamWindow;
        streamWindow = size;
        open.forEach(stream -> stream.body.window += wider);
    }

    /** The server accepts more bytes on all streams together. */
    void widen(int bytes) throws Http2Exception {
        window += bytes;
        requireWindow(window);
    }

    /** The server accepts more bytes on one stream. */
    void widen(RequestBody body, int bytes) throws Http2Exception {
        body.window += bytes;
        requireWindow(body.window);
    }

    private static void requireWindow(long size) throws Http2Exception {
        if (size > Integer.MAX_VALUE) {
            throw new Http2Exception("a window of " + size + " bytes, which is more than HTTP/2 allows");
        }
    }
}
