package dev.pinwheel.etcd.transport.jdk;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;

/**
 * Turns a connection's request bodies into DATA frames, limited by flow control and by how fast the socket drains. If a
 * server advertises large windows but stops reading, the remaining bodies are not copied into the output buffer. Not
 * thread-safe.
 */
final class RequestBodies {
    /** No more body data is queued once the output buffer holds this many bytes. */
    private static final int MAX_WAITING = 128 * 1024;

    private final Deque<RequestBody> blocked = new ArrayDeque<>(); // Waiting for flow control or buffer space.
    private boolean waitsForSocket;
    private long window = Frames.DEFAULT_WINDOW;
    private long streamWindow = Frames.DEFAULT_WINDOW;

    /** Assigns a new body its stream ID and initial flow-control window. */
    void begin(RequestBody body, int stream) {
        body.stream = stream;
        body.window = streamWindow;
    }

    /** Queues as much of the body as possible. {@link #sendBlocked} and {@link #refill} queue the rest later. */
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

    /** Resumes blocked bodies if the previous output buffer was full. {@code out} is the new, empty buffer. */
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

    /** Applies a new SETTINGS_INITIAL_WINDOW_SIZE, including to open streams. */
    void resize(long size, Collection<Stream> open) throws Http2Exception {
        requireWindow(size);
        long wider = size - streamWindow;
        streamWindow = size;
        open.forEach(stream -> stream.body.window += wider);
    }

    /** Applies a connection-level WINDOW_UPDATE. */
    void widen(int bytes) throws Http2Exception {
        window += bytes;
        requireWindow(window);
    }

    /** Applies a stream-level WINDOW_UPDATE. */
    void widen(RequestBody body, int bytes) throws Http2Exception {
        body.window += bytes;
        requireWindow(body.window);
    }

    private static void requireWindow(long size) throws Http2Exception {
        if (size > Integer.MAX_VALUE) {
            throw new Http2Exception("flow-control window of " + size + " bytes exceeds the HTTP/2 maximum");
        }
    }
}
