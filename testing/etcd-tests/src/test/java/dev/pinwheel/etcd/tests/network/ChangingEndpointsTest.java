package dev.pinwheel.etcd.tests.network;

import static dev.pinwheel.etcd.tests.network.Application.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.SrvDiscovery;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.testing.Ports;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.testing.Relay;
import dev.pinwheel.etcd.tests.support.EachTransport;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;

/** Checks that streams and logins follow endpoint changes, just as ordinary calls do (C3, C7, K4). */
class ChangingEndpointsTest {

    @ParameterizedTest // C3
    @Tag("real-etcd")
    @EachTransport
    @Tag("real-time")
    @Execution(ExecutionMode.CONCURRENT)
    void syncedEndpointsFail_streamsUseThoseOfTheBuilder(String transport) {
        try (Relay advertised = Relay.to();
                RealEtcd etcd = RealEtcd.startVersion(
                        V3Clients.VERSION, 1, "--advertise-client-urls=" + advertised.endpoint());
                EtcdClient client = client(transport, etcd.endpoints());
                EtcdClient direct = client(transport, etcd.endpoints())) {
            advertised.sendTo(etcd.members().get(0).endpoint());
            assertThat(client.sync()).containsExactly(URI.create(advertised.endpoint()));
            Application application = Application.start(client);

            advertised.switchTo();

            application.assertCarriesOn(direct);
        }
    }

    @ParameterizedTest
    @EachTransport
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("slow")
    void watchFromBeforeSync_leavesHungMemberAsSuspect(String transport) {
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(3);
                EtcdClient client = Timeouts.lengthen(EtcdClient.builder())
                        .transport(transport)
                        .endpoints(etcd.endpoints().subList(1, 2))
                        .build();
                EtcdClient direct = Timeouts.steady(V3Clients.builder())
                        .endpoints(etcd.endpoints().subList(0, 1))
                        .build();
                Watcher watcher = client.kv().watch(KeyRange.prefix("k"))) {
            etcd.members().get(0).becomeLeader();
            direct.kv().exactlyOnce().put("k", "before");
            assertThat(watcher.next(Application.TIMEOUT)).isPresent();
            assertThat(client.sync()).hasSize(3);

            etcd.members().get(1).pause();
            direct.kv().exactlyOnce().put("k", "after");

            assertThat(watcher.next(Application.TIMEOUT))
                    .map(event -> ((WatchEvent.Put) event).entry().value())
                    .contains("after");
            // The client has made no calls since the pause, so the watch must have marked the member as suspect.
            eventually().until(() -> client.clientStats().suspects() == 1);
        }
    }

    @ParameterizedTest // C7
    @Tag("real-dns")
    @EachTransport
    @Tag("real-time")
    @Execution(ExecutionMode.CONCURRENT)
    void allEndpointsFail_srvRecordsAreReadAgain(String transport) {
        changeSrvRecord(EtcdClient.builder().transport(transport), Application::assertCarriesOn);
    }

    @Test // C7
    @Tag("real-dns")
    void allEndpointsFail_watchFollowsTheSrvRecords() {
        changeSrvRecord(
                Timeouts.lengthen(EtcdClient.builder()).transport(V3Clients.TRANSPORT),
                Application::assertWatchDelivers);
    }

    /**
     * Points the SRV record at a new port and disables the old one. Then calls {@code check} with the application and a
     * directly connected client.
     */
    private static void changeSrvRecord(EtcdClient.Builder builder, BiConsumer<Application, EtcdClient> check) {
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(1);
                Relay before = Relay.to(etcd.endpoints().get(0));
                Relay after = Relay.to(etcd.endpoints().get(0));
                NameServer names = NameServer.start(srvRecord(before));
                EtcdClient direct = Timeouts.steady(V3Clients.builder())
                        .endpoints(etcd.endpoints())
                        .build();
                EtcdClient client = builder.discover(SrvDiscovery.under("example.test")
                                .withNameServer(names.address())
                                .withTimeout(Application.TIMEOUT))
                        .build()) {
            Application application = Application.start(client);

            NameServer changed = names.replace(srvRecord(after));
            try (changed) {
                before.switchTo();

                check.accept(application, direct);
                assertThat(client.endpoints()).containsExactly(URI.create("http://localhost:" + after.port()));
            }
        }
    }

    @Test // K4
    @Tag("real-etcd")
    @Tag("real-time")
    @Execution(ExecutionMode.CONCURRENT)
    void statusOfLearner_afterTokenHasExpiredThere_logsInAtVoter() throws IOException {
        try (RealEtcd etcd = RealEtcd.startVersion(V3Clients.VERSION, 1, "--bcrypt-cost=4");
                EtcdClient admin = client(V3Clients.TRANSPORT, etcd.endpoints());
                EtcdClient client = V3Clients.builder()
                        .endpoints(etcd.endpoints())
                        .credentials("root", "secret")
                        .build()) {
            URI peer = URI.create("http://127.0.0.1:" + Ports.free(1).get(0));
            admin.members().addLearner(peer.toString());
            URI learner = etcd.join(peer, "--auth-token-ttl=2").endpoint();
            admin.auth().roles().add("root");
            admin.auth().users().add("root", "secret");
            admin.auth().users().grant("root", "root");
            admin.auth().enable();
            eventually()
                    .ignoreExceptions()
                    .until(() -> client.maintenance().status(learner).isLearner());

            // Let the token expire on the learner. Use only the voter, because a request to the learner would refresh
            // the token.
            eventually()
                    .during(Duration.ofSeconds(4))
                    .until(() -> client.kv().get("k").isEmpty());

            assertThat(client.maintenance().status(learner).isLearner()).isTrue();
        }
    }

    private static String srvRecord(Relay target) {
        return "_etcd-client._tcp.example.test,localhost," + target.port() + ",1,1";
    }

    private static EtcdClient client(String transport, String... endpoints) {
        return EtcdClient.builder().transport(transport).endpoints(endpoints).build();
    }
}
