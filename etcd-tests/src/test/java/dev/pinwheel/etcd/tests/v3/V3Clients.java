package dev.pinwheel.etcd.tests.v3;

import dev.pinwheel.etcd.tests.RealEtcdCommand;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.net.URI;

/** Clients for tests of what does not depend on the transport. */
final class V3Clients {
    /** The version of etcd to test with. */
    static final String VERSION = System.getProperty("etcd.v3.version", "3.6");

    private V3Clients() {}

    static EtcdClient.Builder builder() {
        return EtcdClient.builder().transport(System.getProperty("etcd.v3.transport", "jetty"));
    }

    static EtcdClient of(RealEtcdCommand etcd) {
        return builder().endpoints(etcd.endpoints()).build();
    }

    static boolean isHealthy(URI endpoint) {
        try (EtcdClient client = builder().endpoints(endpoint.toString()).build()) {
            return client.health(endpoint).isHealthy();
        }
    }
}
