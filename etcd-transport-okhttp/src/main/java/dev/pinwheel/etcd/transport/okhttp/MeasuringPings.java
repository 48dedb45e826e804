package dev.pinwheel.etcd.transport.okhttp;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Shows OkHttp at most one of etcd's measuring pings in 10 ms. Go's gRPC server sends one after each request, unless
 * its last one is still unanswered, and OkHttp wakes a thread for each answer.
 *
 * <p>A hidden ping waits for later input, because the server sets it no deadline (T8.8.1). A ping that arrives in two
 * reads is not hidden. Only for the thread that reads.
 */
final class MeasuringPings {
    private static final byte[] PING = {0, 0, 8, 6, 0, 0, 0, 0, 0, 2, 4, 16, 16, 9, 14, 7, 7};
    private static final int TYPE_AT = 3;
    private static final byte UNKNOWN_TYPE = (byte) 0xff; // OkHttp skips such a frame.
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final LongSupplier nanoTime;
    private long shownAt;
    private boolean isHiding;

    MeasuringPings(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.shownAt = nanoTime.getAsLong() - PAUSE_NANOS;
    }

    /** Hides the frame that begins here, if it is a whole measuring ping that comes too soon. */
    void hideIfEarly(byte[] bytes, int at, int end) {
        if (!isHiding
                && Arrays.equals(bytes, at, Math.min(end, at + PING.length), PING, 0, PING.length)
                && !tryBeginPause()) {
            bytes[at + TYPE_AT] = UNKNOWN_TYPE;
            isHiding = true;
        }
    }

    /** Writes the hidden ping if its time has come. Returns its length, or else 0. Only between two frames. */
    int showIfDue(byte[] bytes, int at, int room) {
        if (!isHiding || room < PING.length || !tryBeginPause()) {
            return 0;
        }
        isHiding = false;
        System.arraycopy(PING, 0, bytes, at, PING.length);
        return PING.length;
    }

    /** Begins the next pause if the last one is over, and returns whether it did. */
    private boolean tryBeginPause() {
        long now = nanoTime.getAsLong();
        boolean isOver = now - shownAt >= PAUSE_NANOS;
        shownAt = isOver ? now : shownAt;
        return isOver;
    }
}
