package dev.pinwheel.etcd.transport.jdk;

import java.util.ArrayDeque;
import java.util.Deque;

/** The unsent part of a request body. Not thread-safe. */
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

    /** The request's stream ID. */
    int stream;

    /** The stream's send window in bytes, which can be negative. */
    long window;

    /**
     * Queues a chunk for {@link #send}. Drops an empty chunk unless it ends the body, because servers treat empty DATA
     * frames as a flood attack.
     */
    void add(byte[] bytes, boolean isLast) {
        if (!isSent && !isDropped && (bytes.length > 0 || isLast)) {
            unsent.add(new Part(bytes, isLast));
        }
    }

    /** Returns whether the request's END_STREAM frame has been queued for writing. */
    boolean isSent() {
        return isSent;
    }

    /** Marks a request without a body as sent, because its HEADERS frame ended the stream. */
    void sentWithHeaders() {
        isSent = true;
    }

    /** Discards the unsent chunks, and any that are added later. */
    void drop() {
        isDropped = true;
        unsent.clear();
    }

    boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    /**
     * Queues as many DATA frames as the stream's window and {@code limit} allow.
     *
     * @param limit how many bytes the connection can currently accept; may be negative
     * @return the number of body bytes queued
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
