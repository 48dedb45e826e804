package dev.pinwheel.etcd.tests.network;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.testing.Relay;
import dev.pinwheel.etcd.tests.support.EachTransport;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests a single-endpoint client whose existing connections stop responding, although new connections work (F19). */
class SilentConnectionTest {
    private final EmbeddedEtcd etcd = EmbeddedEtcd.start(3);
    private final List<URI> members = etcd.endpoints();
    private final Relay balancer = Relay.to(members.get(1));
    private final EtcdClient direct =
            V3Clients.builder().endpoints(members.get(0).toString()).build();

    @BeforeEach
    void chooseLeader() {
        // Choose a leader that stays healthy, because an election would extend the leases.
        etcd.members().get(0).becomeLeader();
    }

    @AfterEach
    void close() {
        direct.close();
        balancer.close();
        etcd.close();
    }

    @ParameterizedTest
    @EachTransport
    @Tag("real-time")
    @Execution(ExecutionMode.CONCURRENT)
    void connectionsForgotten_watchLeaseAndLockCarryOn(String transport) {
        try (EtcdClient client = client(transport)) {
            Application application = Application.start(client);

            balancer.forgetConnections();

            application.assertCarriesOn(direct);
        }
    }

    @ParameterizedTest
    @EachTransport
    @Tag("real-time")
    @Execution(ExecutionMode.CONCURRENT)
    void memberBehindBalancerHangs_watchLeaseAndLockCarryOn(String transport) {
        try (EtcdClient client = client(transport)) {
            Application application = Application.start(client);

            etcd.members().get(1).pause();
            // The load balancer has no health checks, so it keeps routing to the paused member as well.
            balancer.sendTo(members.toArray(URI[]::new));

            application.assertCarriesOn(direct);
        }
    }

    private EtcdClient client(String transport) {
        return EtcdClient.builder()
                .transport(transport)
                .endpoints(balancer.endpoint())
                .build();
    }
}
