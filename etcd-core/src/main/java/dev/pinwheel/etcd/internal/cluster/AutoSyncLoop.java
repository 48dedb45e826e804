package dev.pinwheel.etcd.internal.cluster;

import dev.pinwheel.etcd.AutoSync;
import dev.pinwheel.etcd.internal.engine.Environment;
import dev.pinwheel.etcd.internal.runtime.Durations;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.time.Duration;

/** Syncs at intervals until it or the client is closed. A failure does not end it (C4). Thread-safe. */
public final class AutoSyncLoop implements AutoSync {
    private static final double JITTER = 0.1;

    private final ClusterSync sync;
    private final Environment environment;
    private final Duration interval;

    private volatile boolean closed;
    private volatile Timer.Task next = Timer.Task.NEVER;

    AutoSyncLoop(ClusterSync sync, Environment environment, Duration interval) {
        this.sync = sync;
        this.environment = environment;
        this.interval = Durations.requirePositive("interval", interval, "A typical interval is 1 min");
    }

    /** Syncs, and then schedules the next round. Throws if the client is closed, which ends the loop. */
    void round() {
        Futures.whenDone(
                sync.run(),
                (_, failure) -> {
                    if (closed) {
                        return;
                    }
                    if (failure != null) {
                        environment.events().syncFailed(Futures.unchecked(failure));
                    }
                    next = environment.timer().after(jittered(), this::roundUnlessClosed);
                    if (closed) {
                        next.cancel();
                    }
                },
                thrown -> {
                    environment.events().syncFailed(Futures.unchecked(thrown));
                    next = environment.timer().after(interval, this::roundUnlessClosed);
                });
    }

    private void roundUnlessClosed() {
        if (!closed) {
            round();
        }
    }

    private Duration jittered() {
        double factor = 1 + JITTER * (2 * environment.random().nextDouble() - 1);
        return Duration.ofNanos((long) (Timer.nanos(interval) * factor));
    }

    @Override
    public void close() {
        closed = true;
        next.cancel();
    }
}
