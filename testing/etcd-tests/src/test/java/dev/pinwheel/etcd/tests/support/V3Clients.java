package dev.pinwheel.etcd.tests.support;

import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/** Creates v3 clients for tests that work with any transport. */
public final class V3Clients {
    /** The version of etcd to test with. */
    public static final String VERSION = EtcdVersions.V3;

    /**
     * The transport to test with. It defaults to the one that the README recommends, and {@code bin/test --all} reruns
     * the tests with the others.
     */
    public static final String TRANSPORT = System.getProperty("etcd.v3.transport", "jdk");

    /** All v3 transports, or only {@link #TRANSPORT} in builds that exclude the {@code other-transports} tag. */
    public static final List<String> TRANSPORTS =
            System.getProperty("excludedGroups", "").contains("other-transports")
                    ? List.of(TRANSPORT)
                    : List.of("jdk", "apache", "okhttp", "jetty");

    /**
     * The TTL for tests that wait for a lease renewal. The client renews within 3.4 s, and the lease still survives a 5
     * s stall.
     */
    public static final Duration SHORT_TTL = Duration.ofSeconds(10);

    private V3Clients() {}

    /** Returns a builder with timeouts so long that they expire only if something hangs. */
    public static EtcdClient.Builder builder() {
        return withDefaultTimes().responseTimeout(Duration.ofSeconds(30)).deadline(Duration.ofMinutes(1));
    }

    /** Returns a builder with the default timeouts, for tests that expect failover from an unresponsive member. */
    public static EtcdClient.Builder withDefaultTimes() {
        return EtcdClient.builder().transport(TRANSPORT);
    }

    public static EtcdClient of(RealEtcdCommand etcd) {
        return builder().endpoints(etcd.endpoints()).build();
    }

    public static boolean isHealthy(URI endpoint) {
        try (EtcdClient client =
                withDefaultTimes().endpoints(endpoint.toString()).build()) {
            return client.health(endpoint).isHealthy();
        }
    }
}
