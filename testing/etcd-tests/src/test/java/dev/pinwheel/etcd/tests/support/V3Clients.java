package dev.pinwheel.etcd.tests.support;

import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/** Clients for tests of what does not depend on the transport. */
public final class V3Clients {
    /** The version of etcd to test with. */
    public static final String VERSION = EtcdVersions.V3;

    /**
     * The transport to test with: the one that the README recommends. {@code bin/test --all} also sets each other one.
     */
    public static final String TRANSPORT = System.getProperty("etcd.v3.transport", "jdk");

    /** The transports for the v3 API; only {@link #TRANSPORT} if the tag {@code other-transports} is excluded. */
    public static final List<String> TRANSPORTS =
            System.getProperty("excludedGroups", "").contains("other-transports")
                    ? List.of(TRANSPORT)
                    : List.of("jdk", "apache", "okhttp", "jetty");

    /** For a lease whose renewal a test waits for. That comes within 3.4 s, and the lease outlasts a stall of 5 s. */
    public static final Duration SHORT_TTL = Duration.ofSeconds(10);

    private V3Clients() {}

    /** Returns a builder with timeouts that only a hang can reach. */
    public static EtcdClient.Builder builder() {
        return withDefaultTimes().responseTimeout(Duration.ofSeconds(30)).deadline(Duration.ofMinutes(1));
    }

    /** Returns a builder with the client's own timeouts, for tests in which the client has to leave a silent member. */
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
