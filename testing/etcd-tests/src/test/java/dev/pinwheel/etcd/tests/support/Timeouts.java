package dev.pinwheel.etcd.tests.support;

import dev.pinwheel.etcd.ClientBuilder;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Generous timeouts for tests that use real sockets but do not test timing. They expire only if something hangs. */
public final class Timeouts {
    /** An etcd flag that raises the election timeout, so that a briefly stalled leader does not trigger an election. */
    public static final String STABLE_LEADER = "--election-timeout=5000";

    private static final Duration RESPONSE = Duration.ofSeconds(60);

    private Timeouts() {}

    /** Sets long timeouts, so that only health probes make the client fail over from an unresponsive member. */
    public static <B extends ClientBuilder<B, ?>> B lengthen(B client) {
        return client.responseTimeout(RESPONSE).deadline(RESPONSE.multipliedBy(2));
    }

    /** Sets long timeouts and disables health probes, so that the client does not fail over when a member stalls. */
    public static <B extends ClientBuilder<B, ?>> B steady(B client) {
        return lengthen(client).livenessProbeAfter(Duration.ZERO).quorumProbeInterval(Duration.ZERO);
    }

    /** Waits for at most half the response timeout, so that a test cannot pass merely because a request timed out. */
    public static ConditionFactory await() {
        return Awaitility.await()
                .atMost(RESPONSE.dividedBy(2))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20));
    }
}
