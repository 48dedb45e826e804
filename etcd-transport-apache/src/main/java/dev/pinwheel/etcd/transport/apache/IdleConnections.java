package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.support.Timeouts;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.hc.core5.util.TimeValue;

/** Closes idle connections (T7.4). HttpClient's own evictor would not use the user's thread factory (T7.5). */
final class IdleConnections {
    private static final long MIN_INTERVAL_MILLIS = 20;
    private static final long MAX_INTERVAL_MILLIS = 1_000;

    private IdleConnections() {}

    @SuppressWarnings("FutureReturnValueIgnored") // Runs until the timer is shut down.
    static void closeAfter(Duration idle, ScheduledExecutorService timer, Consumer<TimeValue> closeIdle) {
        if (idle.isZero()) {
            return;
        }
        TimeValue limit = TimeValue.ofMilliseconds(Timeouts.millis(idle));
        long interval = Math.clamp(limit.toMilliseconds() / 4, MIN_INTERVAL_MILLIS, MAX_INTERVAL_MILLIS);
        timer.scheduleWithFixedDelay(() -> closeIdle.accept(limit), interval, interval, TimeUnit.MILLISECONDS);
    }
}
