package dev.pinwheel.etcd.embedded.wire.server;

import java.time.Duration;

/** Limits the bytes that a connection sends in each interval. Used on the server's thread only. */
final class RateLimit {
    private final int size;
    private final Duration interval;
    private int left;

    private RateLimit(int size, Duration interval) {
        this.size = size;
        this.interval = interval;
        this.left = size;
    }

    static RateLimit of(int bytes, Duration interval) {
        if (bytes < 1) {
            throw new IllegalArgumentException("bytes is " + bytes + "; give at least 1");
        }
        if (interval.compareTo(Duration.ofMillis(1)) < 0) {
            throw new IllegalArgumentException("interval is " + interval + "; give at least 1 ms");
        }
        return new RateLimit(bytes, interval);
    }

    static RateLimit unlimited() {
        return new RateLimit(Integer.MAX_VALUE, Duration.ZERO);
    }

    int left() {
        return left;
    }

    void take(int bytes) {
        if (size < Integer.MAX_VALUE) {
            left -= bytes;
        }
    }

    boolean isReached() {
        return left == 0;
    }

    void renew() {
        left = size;
    }

    Duration interval() {
        return interval;
    }
}
