package dev.pinwheel.etcd.transport.jdk;

import java.util.ArrayDeque;
import java.util.Deque;

/** What is left to send of a request. Not thread-safe. */
final class RequestBody {
    private static final class Part {
        final byte[] bytes;
        final boolean isLast;
        int sent;

        Part(byte[] bytes, boolean isLast) {
            this.bytes = bytes;
            this.isLast = isLast;
        }
    }

    private final Deque<Part> unsent = new ArrayDeque<>(2);
    private boolean isSent;
    private boolean isDropped;

    /** The stream of the request. */
    int stream;

    /** How many bytes the server accepts on this stream. It can be negative. */
    long window;

    /**
     * Adds a part, which leaves with {@link #send}. Only the last may be empty: servers take other empty frames for a
     * flood.
     */
    void add(byte[] bytes, boolean isLast) {
        if (!isSent && !isDropped && (bytes.length > 0 || isLast)) {
            unsent.add(new Part(bytes, isLast));
        }
    }

    /** Returns whether the last part has left. */
    boolean isSent() {
        return isSent;
    }

    /** Notes that the headers were the whole request. */
    void sentWithHeaders() {
        isSent = true;
    }

    /** Forgets what has not been sent, and all later parts. */
    void drop() {
        isDropped = true;
        unsent.clear();
    }

    boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    /**
     * Adds as many frames as the window of the stream and a limit allow.
     *
     * @param limit how many bytes the connection takes now. It can be negative
     * @return how many bytes of the windows these frames take
     */
    long send(long limit, FrameBuffer out) {
        long total = 0;
        while (!unsent.isEmpty() && !isSent) {
            Part part = unsent.element();
            int left = part.bytes.length - part.sent;
            long allowed = Math.min(limit - total, window);
            int length = (int) Math.min(Math.min(left, Frames.MAX_PAYLOAD), Math.max(allowed, 0));
            if (length == 0 && left > 0) {
                break;
            }
            boolean isWhole = length == left;
            isSent = isWhole && part.isLast;
            out.frame(Frames.DATA, isSent ? Frames.END_STREAM : 0, stream, part.bytes, part.sent, length);
            part.sent += length;
            window -= length;
            total += length;
            if (isWhole) {
                unsent.remove();
            }
        }
        if (isSent) {
            unsent.clear(); // Nothing comes after the last part.
        }
        return total;
    }
}
