package dev.pinwheel.etcd.embedded.wire.server;

import java.time.Duration;

/** Limits the bytes that a connection sends in each interval. Used on the server's thread only. */
final class RateLimit {
    private final int size;
    private final Duration interval;
    private int left;

    RateLimit(int size, Duration interval) {
        this.size = size;
        this.interval = interval;
        this.left = size;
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
