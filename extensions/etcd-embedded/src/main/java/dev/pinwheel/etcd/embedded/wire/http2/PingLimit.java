package dev.pinwheel.etcd.embedded.wire.http2;

import java.time.Duration;

/** Detects clients that ping too often, using etcd's keepalive enforcement policy. Not thread-safe. */
public final class PingLimit {
    private static final long INTERVAL_WITH_STREAMS = Duration.ofSeconds(5).toNanos();
    private static final long INTERVAL_WITHOUT_STREAMS = Duration.ofHours(2).toNanos();
    private static final int MAX_EARLY_PINGS = 2;

    private boolean hasAnswered;
    private boolean hasPing;
    private long lastPing;
    private int early;

    /**
     * Records that the server sent headers or data. The next ping is then always allowed, and resets the count of early
     * pings.
     */
    public void answered() {
        hasAnswered = true;
    }

    /**
     * Records a ping, and returns false if the client has exceeded the limit.
     *
     * @param now the current time in nanoseconds, from an arbitrary origin
     */
    public boolean allows(long now, boolean hasStreams) {
        boolean isEarly = hasPing && now - lastPing < (hasStreams ? INTERVAL_WITH_STREAMS : INTERVAL_WITHOUT_STREAMS);
        hasPing = true;
        lastPing = now;
        if (hasAnswered) {
            hasAnswered = false;
            early = 0;
        } else if (isEarly) {
            early++;
        }
        return early <= MAX_EARLY_PINGS;
    }
}
