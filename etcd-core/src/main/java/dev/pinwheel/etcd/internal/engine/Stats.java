package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.ClientStats;
import dev.pinwheel.etcd.internal.failover.Targets;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.stream.LongStream;

/** The state of a client at one moment. */
public record Stats(
        boolean isClosed,
        boolean isAvailable,
        int endpoints,
        int suspects,
        int callsRunning,
        int callsWaiting,
        int watches,
        Duration oldestWatch,
        int leases,
        int locksHeld,
        int locksWaiting)
        implements ClientStats {

    /** Adds the engine's numbers to those of an API. {@code lags} has the nanoseconds of each open watch. */
    public static Stats of(Engine engine, LongStream lags, int leases, int locksHeld, int locksWaiting) {
        Engine.Shared shared = engine.shared();
        List<URI> endpoints = Targets.endpointsOf(engine.rings().current().endpoints());
        Optional<Duration> outage = shared.availability().outage();
        // A member without a quorum can keep a watch open, and knows nothing of newer changes.
        long atLeast = outage.orElse(Duration.ZERO).toNanos();
        LongSummaryStatistics watches = lags.map(lag -> Math.max(lag, atLeast)).summaryStatistics();
        return new Stats(
                shared.isClosed().get(),
                outage.isEmpty(),
                endpoints.size(),
                (int) endpoints.stream()
                        .filter(engine.rings()::isSuspectAnywhere)
                        .count(),
                engine.settings().mostCalls() - shared.limit().free(),
                shared.limit().waiting(),
                (int) watches.getCount(),
                Duration.ofNanos(Math.max(0, watches.getMax())),
                leases,
                locksHeld,
                locksWaiting);
    }
}
