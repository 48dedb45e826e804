package dev.pinwheel.etcd.tests.support;

import dev.pinwheel.etcd.ClientBuilder;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Timeouts that only a hang can reach, for tests on sockets that are not about time. */
public final class Timeouts {
    /** An option for a real etcd with several members, so that a stall of its leader causes no election. */
    public static final String STABLE_LEADER = "--election-timeout=5000";

    private static final Duration RESPONSE = Duration.ofSeconds(60);

    private Timeouts() {}

    /** Gives a client long timeouts. Only its probes then make it leave a silent member. */
    public static <B extends ClientBuilder<B, ?>> B lengthen(B client) {
        return client.responseTimeout(RESPONSE).deadline(RESPONSE.multipliedBy(2));
    }

    /** Gives a client long timeouts and no probes, so that it stays with a member that stalls. */
    public static <B extends ClientBuilder<B, ?>> B steady(B client) {
        return lengthen(client).livenessProbeAfter(Duration.ZERO).quorumProbeInterval(Duration.ZERO);
    }

    /** Waits for a condition, but not for so long that a response timeout could bring it about. */
    public static ConditionFactory await() {
        return Awaitility.await()
                .atMost(RESPONSE.dividedBy(2))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20));
    }
}
