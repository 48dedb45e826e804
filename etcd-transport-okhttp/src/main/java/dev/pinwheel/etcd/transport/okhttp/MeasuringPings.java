package dev.pinwheel.etcd.transport.okhttp;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Passes etcd's bandwidth-probing pings to OkHttp at most once every 10 ms. Go's gRPC server sends one after each
 * request, unless the previous one is still unacknowledged, and OkHttp wakes a thread for each ACK.
 *
 * <p>A ping that arrives too early is hidden, then replayed on a later read. That is safe because the server has no
 * timeout for these pings (T8.8.1). A ping that is split across two reads is not hidden. Used only by the reading
 * thread.
 */
final class MeasuringPings {
    private static final byte[] PING = {0, 0, 8, 6, 0, 0, 0, 0, 0, 2, 4, 16, 16, 9, 14, 7, 7};
    private static final int TYPE_AT = 3;
    private static final byte UNKNOWN_TYPE = (byte) 0xff; // OkHttp skips frames of unknown type.
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final LongSupplier nanoTime;
    private long shownAt;
    private boolean isHiding;

    MeasuringPings(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.shownAt = nanoTime.getAsLong() - PAUSE_NANOS;
    }

    /** Hides the frame at {@code at} if it is a complete bandwidth-probing ping that arrived too early. */
    void hideIfEarly(byte[] bytes, int at, int end) {
        if (!isHiding
                && Arrays.equals(bytes, at, Math.min(end, at + PING.length), PING, 0, PING.length)
                && !tryBeginPause()) {
            bytes[at + TYPE_AT] = UNKNOWN_TYPE;
            isHiding = true;
        }
    }

    /**
     * Copies the hidden ping into {@code bytes} if it is due, and returns the number of bytes copied. Must be called at
     * a frame boundary.
     */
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
