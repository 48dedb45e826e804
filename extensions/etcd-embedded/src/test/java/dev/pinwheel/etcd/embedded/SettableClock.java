package dev.pinwheel.etcd.embedded;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/** A clock that only moves when a test moves it. */
public final class SettableClock implements InstantSource {
    private Instant now = Instant.parse("2026-11-22T07:00:00Z");

    @Override
    public synchronized Instant instant() {
        return now;
    }

    public synchronized void advance(Duration step) {
        now = now.plus(step);
    }
}
