package dev.pinwheel.etcd.tests.failover;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.AutoSync;
import dev.pinwheel.etcd.EndpointHealth;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests syncing a client's endpoints with an embedded cluster's member list, including while members are down. */
class SyncTest {
    private final EmbeddedEtcd cluster =
            EmbeddedEtcd.builder().members(3).followerLag(Duration.ZERO).start();
    private final List<URI> all =
            cluster.members().stream().map(EmbeddedMember::uri).toList();
    /** The client's initial endpoint. It is a follower, so that tests can kill it without triggering an election. */
    private final EmbeddedMember follower = cluster.members().stream()
            .filter(member -> !member.isLeader())
            .findFirst()
            .orElseThrow();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void sync_fromOneEndpoint_findsAllMembers() { // C1
        try (EtcdV2Client etcd = clientOf(follower).build()) {
            assertThat(etcd.sync()).containsExactlyInAnyOrderElementsOf(all);

            follower.kill();
            // Trigger the failover with a read, because the client does not retry a write after losing the connection.
            assertThat(etcd.keys().get("/").endpoint()).isNotEqualTo(follower.uri());
            etcd.keys().set("/foo", "bar");
            assertThat(etcd.sync())
                    .as("a member that is down is still a member")
                    .containsExactlyInAnyOrderElementsOf(all);
        }
    }

    @Test
    void configuredEndpoints_serveIfSyncedOnesFail() { // C3
        try (EtcdV2Client etcd = clientOf(follower)
                .memberEndpoints(
                        member -> member.clientUrls().contains(follower.uri()) ? List.of() : member.clientUrls())
                .build()) {
            assertThat(etcd.sync()).hasSize(2).doesNotContain(follower.uri());
            etcd.keys().set("/foo", "bar");
            cluster.members().stream().filter(member -> member != follower).forEach(EmbeddedMember::kill);

            assertThat(etcd.keys().get("/foo").endpoint()).isEqualTo(follower.uri());
            assertThat(etcd.endpoints()).doesNotContain(follower.uri());
        }
    }

    @Test
    void autoSync_continuesAfterClusterWasDown() { // C4
        try (EtcdV2Client etcd = clientOf(follower).build()) {
            follower.kill();
            AutoSync syncing = etcd.autoSync(Duration.ofMillis(20));
            assertThat(etcd.endpoints()).containsExactly(follower.uri());
            follower.restart();

            await().untilAsserted(() -> assertThat(etcd.endpoints()).containsExactlyInAnyOrderElementsOf(all));
            syncing.close();
        }
    }

    @Test
    void health_distinguishesKilledMember() {
        try (EtcdV2Client etcd = clientOf(follower).build()) {
            etcd.sync();
            follower.kill();

            assertThat(etcd.health().isAvailable()).isTrue();
            assertThat(etcd.health().isWhole()).isFalse();
            assertThat(etcd.health(follower.uri()).status()).isEqualTo(EndpointHealth.Status.UNREACHABLE);
        }
    }

    private static EtcdV2Client.Builder clientOf(EmbeddedMember member) {
        return Transports.client().endpoints(member.uri().toString());
    }
}
