package dev.pinwheel.etcd.tests.network;

import static dev.pinwheel.etcd.tests.network.Application.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.testing.Relay;
import dev.pinwheel.etcd.tests.support.EachTransport;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Tests endpoints that suddenly point to a different cluster (C10). The second cluster is a real etcd, because all
 * embedded clusters share one cluster ID.
 */
@Tag("real-etcd")
@Tag("more-etcd")
class OtherClusterTest {

    private final RealEtcd other = RealEtcd.startVersion(V3Clients.VERSION, 1);
    private final EmbeddedEtcd ours = EmbeddedEtcd.start(3);
    private final URI foreign = other.members().get(0).endpoint();
    private final List<Relay> relays = List.of(Relay.to(ours.endpoints().get(0)), Relay.to(), Relay.to());
    private final ClientLog log = new ClientLog();
    private final EtcdClient ofOurs =
            V3Clients.builder().endpoints(ours.endpoints()).build();
    private final EtcdClient ofOther =
            V3Clients.builder().endpoints(other.endpoints()).build();

    /**
     * Advances the other cluster's revision past ours, so that a watch cannot detect the switch from revisions alone.
     */
    @BeforeEach
    void fillOtherCluster() {
        for (int i = 0; i < 20; i++) {
            ofOther.kv().exactlyOnce().put("watched/foreign", "");
        }
    }

    @AfterEach
    void close() {
        ofOurs.close();
        ofOther.close();
        log.close();
        relays.forEach(Relay::close);
        other.close();
        ours.close();
    }

    @ParameterizedTest
    @EachTransport
    @Tag("real-time")
    void memberStartsAnew_watchAndLockStayWithTheirCluster(String transport) {
        try (EtcdClient client = client(transport).build()) {
            Application application = startOnFirstMember(client);

            relays.get(0).switchTo(foreign);

            application.assertCarriesOn(ofOurs);
            assertThat(client.locks().tryAcquire("job", Duration.ofMillis(100))).isEmpty();
            assertThat(ofOther.kv().get(Get.prefix("job")).count()).isZero();
            assertThat(client.health().isWhole()).isFalse();
            awaitWarning(relays.get(0).endpoint(), idOf(ofOther));
            assertThat(client.sync()).containsExactlyInAnyOrderElementsOf(ours.endpoints());
        }
    }

    @ParameterizedTest
    @EachTransport
    @Execution(ExecutionMode.CONCURRENT) // The client waits for a minute before it follows.
    void clusterIsReplaced_watchHasGapAndLockIsLost(String transport) {
        try (EtcdClient client = Timeouts.lengthen(client(transport)).build()) {
            Application application = startOnFirstMember(client);
            Mirror mirror = client.kv().mirror(KeyRange.prefix("watched/"));
            // The TTL is longer than the test, so only the cluster switch can cause the lock to be lost.
            Lock lock = client.locks().withTtl(Duration.ofMinutes(10)).acquire("long");
            AtomicInteger losses = new AtomicInteger();
            lock.onLost(losses::incrementAndGet);

            relays.forEach(relay -> relay.switchTo(foreign));

            assertThatThrownBy(() -> application.watcher().next(Application.TIMEOUT))
                    .isInstanceOfSatisfying(
                            WatchGapException.class,
                            gap -> assertThat(gap.reason()).isEqualTo(GapReason.OTHER_CLUSTER));
            eventually().until(() -> losses.get() == 1 && !application.lease().isAlive());
            assertThatThrownBy(lock::fencingToken).hasMessageContaining("another cluster");
            awaitWarning("this client now uses cluster " + idOf(ofOther), "instead of " + idOf(ofOurs));
            eventually().until(() -> mirror.get("watched/foreign").isPresent());
            assertThat(mirror.entries()).hasSize(1);
            assertThat(idOf(client)).isEqualTo(idOf(ofOther));
        }
    }

    private Application startOnFirstMember(EtcdClient client) {
        Application application = Application.start(client);
        relays.get(1).sendTo(ours.endpoints().get(1));
        relays.get(2).sendTo(ours.endpoints().get(2));
        return application;
    }

    private void awaitWarning(String... parts) {
        eventually()
                .untilAsserted(() -> assertThat(log.lines())
                        .anySatisfy(
                                line -> assertThat(line).startsWith("WARNING").contains(parts)));
    }

    private static String idOf(EtcdClient client) {
        return client.kv().get(Get.key("k")).header().clusterId();
    }

    private EtcdClient.Builder client(String transport) {
        return EtcdClient.builder()
                .transport(transport)
                .endpoints(relays.stream().map(Relay::endpoint).toArray(String[]::new));
    }
}
