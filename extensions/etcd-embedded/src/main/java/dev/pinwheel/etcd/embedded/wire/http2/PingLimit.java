package dev.pinwheel.etcd.embedded.wire.http2;

import java.time.Duration;

/** Decides like etcd when a client sends too many pings. Not thread-safe. */
public final class PingLimit {
    private static final long INTERVAL_WITH_STREAMS = Duration.ofSeconds(5).toNanos();
    private static final long INTERVAL_WITHOUT_STREAMS = Duration.ofHours(2).toNanos();
    private static final int MAX_EARLY_PINGS = 2;

    private boolean hasAnswered;
    private boolean hasPing;
    private long lastPing;
    private int early;

    /** Notes that the server has sent a header or data. The next ping is free then. */
    public void answered() {
        hasAnswered = true;
    }

    /**
     * Notes a ping, and returns whether the client may go on.
     *
     * @param now in nanoseconds, from any start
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
