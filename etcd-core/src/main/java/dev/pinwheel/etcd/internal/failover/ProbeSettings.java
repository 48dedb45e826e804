package dev.pinwheel.etcd.internal.failover;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * When endpoints are probed (F13).
 *
 * @param livenessAfter how long to wait for a response before a liveness probe; zero for no such probes, not even for
 *     long-lived exchanges
 * @param quorumInterval the time between two quorum probes of an endpoint; zero for no such probes
 */
public record ProbeSettings(Duration livenessAfter, Duration quorumInterval) {
    private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(2);
    private static final Duration MAX_INTERVAL = Duration.ofDays(365);
    private static final double JITTER = 0.1;

    /** Returns the default settings. */
    public static ProbeSettings defaults() {
        return new ProbeSettings(Duration.ofMillis(250), DEFAULT_INTERVAL);
    }

    boolean hasLivenessProbes() {
        return !livenessAfter.isZero();
    }

    boolean hasQuorumProbes() {
        return !quorumInterval.isZero();
    }

    /** Whether there are no probes at all. */
    public boolean isOff() {
        return !hasLivenessProbes() && !hasQuorumProbes();
    }

    /** Draws the time between two quorum probes, or between two probes of a suspect. */
    Duration drawInterval(RandomGenerator random) {
        Duration interval = hasQuorumProbes() ? quorumInterval : DEFAULT_INTERVAL;
        double factor = 1 + JITTER * (2 * random.nextDouble() - 1);
        Duration bounded = interval.compareTo(MAX_INTERVAL) < 0 ? interval : MAX_INTERVAL;
        return Duration.ofNanos((long) (bounded.toNanos() * factor));
    }
}
