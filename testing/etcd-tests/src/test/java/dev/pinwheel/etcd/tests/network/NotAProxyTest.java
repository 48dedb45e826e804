package dev.pinwheel.etcd.tests.network;

import static dev.pinwheel.etcd.tests.network.Application.TIMEOUT;
import static dev.pinwheel.etcd.tests.network.Application.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.Ports;
import dev.pinwheel.etcd.testing.Programs;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the client mistakes no other server for {@code etcd grpc-proxy}, which would end its watches (V1.3). */
@Tag("real-etcd")
@Tag("slow")
class NotAProxyTest {
    private static final KeyRange KEY = KeyRange.key("a");

    private static EtcdClient connect(URI endpoint) {
        return V3Clients.builder().endpoints(List.of(endpoint)).build();
    }

    private static void assertDelivers(EtcdClient writer, Watcher watcher) {
        long revision = writer.withDeadline(TIMEOUT)
                .kv()
                .exactlyOnce()
                .put("a", "")
                .header()
                .revision();
        assertThat(watcher.next(TIMEOUT).map(event -> event.position().revision()))
                .contains(revision);
    }

    private static void assertWatchWorks(URI endpoint) {
        try (EtcdClient client = connect(endpoint);
                Watcher watcher = client.kv().watch(KEY)) {
            assertDelivers(client, watcher);
        }
    }

    @ParameterizedTest
    @FieldSource(EtcdVersions.EACH_VERSION)
    void member_duringAnElection_orWithoutALeader(String version) {
        try (RealEtcd etcd = RealEtcd.startVersion(version, 3);
                EtcdClient all = V3Clients.builder().endpoints(etcd.endpoints()).build()) {
            RealEtcd.Member leader = etcd.members().stream()
                    .filter(member ->
                            all.maintenance().status(member.endpoint()).isLeader())
                    .findFirst()
                    .orElseThrow();
            List<RealEtcd.Member> followers =
                    etcd.members().stream().filter(member -> member != leader).toList();
            URI survivor = followers.get(0).endpoint();
            try (EtcdClient early = connect(survivor);
                    EtcdClient inElection = connect(survivor);
                    EtcdClient withoutLeader = connect(survivor);
                    Watcher first = early.kv().watch(KEY)) {
                assertDelivers(all, first);
                WatchOptions resumed = WatchOptions.from(first.position());

                leader.kill();
                try (Watcher second = inElection.kv().watch(KEY, resumed)) {
                    assertDelivers(all, first);
                    assertThat(second.next(TIMEOUT)).isPresent();

                    followers.get(1).kill();
                    eventually().until(() -> !V3Clients.isHealthy(survivor));
                    try (Watcher third = withoutLeader.kv().watch(KEY, WatchOptions.from(first.position()))) {
                        // A member ends its streams after three election timeouts without a leader.
                        assertThat(third.next(Duration.ofSeconds(3))).isEmpty();
                        leader.restart();
                        eventually().until(() -> V3Clients.isHealthy(survivor));

                        assertDelivers(early, first);
                        assertThat(second.next(TIMEOUT)).isPresent();
                        assertThat(third.next(TIMEOUT)).isPresent();
                    }
                }
            }
        }
    }

    @ParameterizedTest
    @FieldSource(EtcdVersions.EACH_VERSION)
    void member_thatDeniesThePing(String version) {
        try (RealEtcd etcd = RealEtcd.startVersion(version, 1);
                EtcdClient admin = connect(etcd.members().get(0).endpoint())) {
            admin.auth().users().add("root", "root");
            admin.auth().users().grant("root", "root");
            admin.auth().roles().add("app");
            admin.auth().roles().grant("app", PermissionType.READ_WRITE, KEY);
            admin.auth().users().add("app", "app");
            admin.auth().users().grant("app", "app");
            admin.auth().enable();
            try (EtcdClient app = V3Clients.builder()
                            .endpoints(etcd.endpoints())
                            .credentials("app", "app")
                            .build();
                    Watcher watcher = app.kv().watch(KEY)) {
                app.kv().put("a", "");

                assertThat(watcher.next(TIMEOUT)).isPresent();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void balancer(Balancer.Kind kind, @TempDir Path dir) throws IOException {
        try (RealEtcd etcd = RealEtcd.startVersion(V3Clients.VERSION, 1);
                Balancer balancer = Balancer.start(kind, etcd, dir)) {
            assertWatchWorks(balancer.endpoint());
        }
    }

    @Test
    void gateway(@TempDir Path dir) throws IOException {
        try (RealEtcd etcd = RealEtcd.startVersion(V3Clients.VERSION, 1)) {
            URI endpoint = URI.create("http://127.0.0.1:" + Ports.free(1).get(0));
            Process gateway = Programs.withoutEtcdVariables(new ProcessBuilder(
                            Programs.require("etcd", V3Clients.VERSION),
                            "gateway",
                            "start",
                            "--endpoints=" + etcd.members().get(0).endpoint().getAuthority(),
                            "--listen-addr=" + endpoint.getAuthority()))
                    .redirectErrorStream(true)
                    .redirectOutput(dir.resolve("log").toFile())
                    .start();
            try {
                eventually().until(() -> V3Clients.isHealthy(endpoint));
                assertWatchWorks(endpoint);
            } finally {
                gateway.destroyForcibly().onExit().join();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.4", "3.5", "3.6", "3.7"})
    void embeddedMember(String version) {
        try (EmbeddedEtcd cluster =
                EmbeddedEtcd.builder().version(version).members(1).start()) {
            assertWatchWorks(cluster.members().get(0).uri());
        }
    }
}
