package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.ClientStats;
import dev.pinwheel.etcd.internal.failover.EndpointRing;
import java.time.Duration;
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
        EndpointRing ring = engine.rings().current();
        Optional<Duration> outage = shared.availability().outage();
        // A member without a quorum can keep a watch open, and knows nothing of newer changes.
        long atLeast = outage.orElse(Duration.ZERO).toNanos();
        LongSummaryStatistics watches = lags.map(lag -> Math.max(lag, atLeast)).summaryStatistics();
        return new Stats(
                shared.isClosed().get(),
                outage.isEmpty(),
                ring.endpoints().size(),
                (int) ring.endpoints().stream()
                        .filter(ring.suspects()::contains)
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
