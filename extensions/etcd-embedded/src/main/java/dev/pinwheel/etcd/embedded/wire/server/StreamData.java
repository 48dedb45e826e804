package dev.pinwheel.etcd.embedded.wire.server;

import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Queue;

/** A stream's queued response data, waiting for flow control to allow it to be sent. */
final class StreamData {
    private final Queue<Part> parts = new ArrayDeque<>(2);
    private int sentOfFirst;
    private long size;
    private boolean inTurn;

    @SuppressWarnings("ArrayRecordComponent") // Parts are never compared.
    private record Part(byte[] bytes, Runnable onSent) {}

    void add(byte[] bytes, Runnable onSent) {
        parts.add(new Part(bytes, onSent));
        size += bytes.length;
    }

    long size() {
        return size;
    }

    /** Returns whether the stream is in {@link Http2Output}'s round-robin queue. */
    boolean isInTurn() {
        return inTurn;
    }

    void setInTurn(boolean isInTurn) {
        inTurn = isInTurn;
    }

    /**
     * Moves {@code count} bytes into {@code frame}, and adds the callback of each fully written part to {@code onSent}.
     */
    void moveTo(ByteArrayOutputStream frame, int count, Queue<Runnable> onSent) {
        int left = count;
        while (left > 0) {
            Part part = parts.element();
            int taken = Math.min(left, part.bytes().length - sentOfFirst);
            frame.write(part.bytes(), sentOfFirst, taken);
            left -= taken;
            sentOfFirst += taken;
            if (sentOfFirst == part.bytes().length) {
                parts.remove();
                sentOfFirst = 0;
                onSent.add(part.onSent());
            }
        }
        size -= count;
    }

    void clear() {
        parts.clear();
        size = 0;
    }
}
