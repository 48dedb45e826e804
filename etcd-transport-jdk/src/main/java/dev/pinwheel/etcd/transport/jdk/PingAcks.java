package dev.pinwheel.etcd.transport.jdk;

import java.util.concurrent.TimeUnit;

/**
 * Acknowledges the server's pings, in order. Not thread-safe.
 *
 * <p>Go's gRPC server estimates bandwidth by sending a ping after each request, unless the previous ping is still
 * unacknowledged. Each ping costs the server a write and wakes the client needlessly, so this class briefly delays
 * those ACKs. The server sizes its flow-control windows from the estimate, so the ACK is sent immediately if a request
 * body is blocked.
 */
final class PingAcks {
    /** How long to delay the ACK for a bandwidth-probing ping. */
    static final long HOLD_MILLIS = 10;

    /** The payload of grpc-go's bandwidth-probing pings. Its keepalive and shutdown pings use other payloads. */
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

    /** Queues the delayed ACK if the delay has elapsed, or if a request needs a larger flow-control window. */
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

    /** Returns the total size of the ACKs queued since the last call to {@link #taken}. */
    int waitingBytes() {
        return waiting * FrameBuffer.PING_ACK_LENGTH;
    }

    /** Called when the writer has taken the queued frames. */
    void taken() {
        waiting = 0;
    }
}
