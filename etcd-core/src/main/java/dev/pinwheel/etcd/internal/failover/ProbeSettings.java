package dev.pinwheel.etcd.internal.failover;

import java.time.Duration;

/**
 * Controls when the client probes its endpoints (F13).
 *
 * @param livenessAfter how long to wait for a response before sending a liveness probe; zero disables liveness probes,
 *     including for streams and long polls
 * @param quorumInterval the time between periodic quorum probes of an endpoint; zero disables them, although a waiting
 *     v3 call still triggers quorum probes
 */
public record ProbeSettings(Duration livenessAfter, Duration quorumInterval) {
    private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(2);
    private static final Duration MAX_INTERVAL = Duration.ofDays(365);

    /** Returns the default settings. */
    public static ProbeSettings defaults() {
        return new ProbeSettings(Duration.ofMillis(250), DEFAULT_INTERVAL);
    }

    public boolean hasLivenessProbes() {
        return !livenessAfter.isZero();
    }

    public boolean hasQuorumProbes() {
        return !quorumInterval.isZero();
    }

    /** Whether there are no probes at all. */
    public boolean isOff() {
        return !hasLivenessProbes() && !hasQuorumProbes();
    }

    /** Returns how long a call waits before the first probe. */
    long livenessNanos() {
        return nanos(livenessAfter);
    }

    /**
     * Returns the interval between quorum probes, or the default interval if they are disabled. Suspect endpoints are
     * probed at the same interval.
     */
    public long intervalNanos() {
        return nanos(hasQuorumProbes() ? quorumInterval : DEFAULT_INTERVAL);
    }

    private static long nanos(Duration time) {
        return (time.compareTo(MAX_INTERVAL) < 0 ? time : MAX_INTERVAL).toNanos();
    }
}
