package dev.pinwheel.etcd.transport.jdk;

import java.util.concurrent.TimeUnit;

/**
 * Answers the pings of a server, in their order. Not thread-safe.
 *
 * <p>Go's gRPC server measures the line with a ping after each request, unless its last one is still unanswered. That
 * costs it a write, and wakes the client for nothing. So this one answer is held back for a moment. The server sizes
 * its windows by the result, so the answer leaves at once if a request waits for a window.
 */
final class PingAcks {
    /** How long the answer to a measuring ping is held back. */
    static final long HOLD_MILLIS = 10;

    /** The payload that marks a measuring ping. Those that check the connection or announce its end have others. */
    static final long MEASURING = 0x02_04_10_10_09_0e_07_07L;

    private boolean isHolding;
    private long heldSince;
    private int waiting;

    void answer(long payload, long now, FrameBuffer out) {
        release(out);
        if (payload == MEASURING) {
            isHolding = true;
            heldSince = now;
        } else {
            add(payload, out);
        }
    }

    boolean isHolding() {
        return isHolding;
    }

    /** Adds the answer that is held back, if its time is up or the windows should grow. */
    void releaseIfDue(long now, boolean needsWindow, FrameBuffer out) {
        if (needsWindow || now - heldSince >= TimeUnit.MILLISECONDS.toNanos(HOLD_MILLIS)) {
            release(out);
        }
    }

    private void release(FrameBuffer out) {
        if (isHolding) {
            isHolding = false;
            add(MEASURING, out);
        }
    }

    private void add(long payload, FrameBuffer out) {
        waiting++;
        out.pingAck(payload);
    }

    /** Returns the size of the answers that were added since {@link #taken}. */
    int waitingBytes() {
        return waiting * FrameBuffer.PING_ACK_LENGTH;
    }

    /** The writer has taken the frames. */
    void taken() {
        waiting = 0;
    }
}
