package dev.pinwheel.etcd.tests.v2;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tests.support.ApiStyle;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.RawRequest;
import dev.pinwheel.etcd.v2.RawResponse;
import dev.pinwheel.etcd.v2.Versions;
import dev.pinwheel.etcd.v2.keys.Watcher;
import dev.pinwheel.etcd.v2.members.Member;
import dev.pinwheel.etcd.v2.stats.LeaderStats;
import dev.pinwheel.etcd.v2.stats.SelfStats;
import dev.pinwheel.etcd.v2.stats.StatsApi;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests v2 statistics, version queries and raw calls on both real and embedded three-member clusters. */
@ParameterizedClass
@MethodSource("dev.pinwheel.etcd.tests.v2.Setup#ofThree")
@Timeout(120)
@Tag("slow")
class StatsMatrixTest {
    private static final Instant BEFORE_START =
            Instant.ofEpochMilli(ManagementFactory.getRuntimeMXBean().getStartTime());

    private final Setup.Running running;
    private final EtcdV2Client etcd;
    private final StatsApi stats;

    StatsMatrixTest(Setup.Running running) {
        this.running = running;
        this.etcd = running.client().build();
        this.stats = running.style().stats(etcd);
    }

    @BeforeParameterizedClassInvocation
    static void startCluster(Setup.Running running) {
        running.start();
    }

    @AfterEach
    void close() {
        etcd.close();
    }

    @Test
    void self_isDifferentForEachMember() {
        String leader = etcd.members().leader().id();
        List<SelfStats> all = etcd.endpoints().stream()
                .map(endpoint -> stats.at(endpoint).self())
                .toList();

        assertThat(all)
                .extracting(SelfStats::id)
                .containsExactlyInAnyOrderElementsOf(
                        etcd.members().list().stream().map(Member::id).toList());
        assertThat(all).allSatisfy(self -> {
            assertThat(self.name()).isNotEmpty();
            assertThat(self.startTime()).isBetween(BEFORE_START, Instant.now());
            assertThat(self.leader().id()).isEqualTo(leader);
            assertThat(self.leader().uptime()).isPositive();
        });
        assertThat(all).filteredOn(self -> self.state().equals("StateLeader")).hasSize(1);
        assertThat(stats.self().id()).isEqualTo(all.get(0).id());
    }

    @Test
    void leader_isFoundFromEveryMember() {
        String leader = etcd.members().leader().id();
        List<String> followers = etcd.members().list().stream()
                .map(Member::id)
                .filter(id -> !id.equals(leader))
                .toList();

        for (URI endpoint : etcd.endpoints()) {
            try (EtcdV2Client one =
                    running.client().endpoints(others(endpoint)).random(() -> 0).build()) {
                LeaderStats found = running.style().stats(one).leader();
                assertThat(found.leader()).isEqualTo(leader);
                assertThat(found.followers().keySet()).containsExactlyInAnyOrderElementsOf(followers);
            }
        }
    }

    @Test
    void leader_measuresItsFollowers_onlyIfReal() {
        boolean isReal = running.servers() == Cluster.Kind.REAL;

        await().untilAsserted(() -> {
            etcd.keys().set("/replicated", "x");
            assertThat(stats.leader().followers().values()).hasSize(2).allSatisfy(follower -> {
                assertThat(follower.success() > 0)
                        .as("%s has successes", follower)
                        .isEqualTo(isReal);
                assertThat(!follower.latency().average().isZero())
                        .as("%s has a latency", follower)
                        .isEqualTo(isReal);
            });
        });
    }

    private List<URI> others(URI first) {
        List<URI> ring = new ArrayList<>(etcd.endpoints());
        ring.remove(first);
        ring.add(0, first);
        return ring;
    }

    @Test
    void store_countsOperations() {
        long before = stats.store().sets().success();
        URI asked = stats.store().endpoint();

        etcd.keys().set("/foo", "bar");

        assertThat(stats.at(asked).store().sets().success()).isGreaterThan(before);
    }

    @Test
    void store_countsWatchers() {
        assertThat(stats.store().watchers()).isZero();

        try (Watcher watcher = etcd.keys().watcher("/watched")) {
            await().untilAsserted(() -> {
                assertThat(watcher.next(Duration.ZERO)).isEmpty();
                assertThat(stats.store().watchers()).isPositive();
            });
        }
    }

    @Test
    void version() {
        Versions versions = running.style() == ApiStyle.BLOCKING
                ? etcd.version()
                : etcd.async().version().join();

        assertThat(versions.server()).matches("3\\.\\d+\\.\\d+");
        assertThat(versions.cluster()).matches("3\\.\\d+\\.0|not_decided");
    }

    @Test
    void rawCalls_reachOtherPaths() {
        etcd.keys().set("/a b", "raw");

        assertThat(call(RawRequest.get("/v2/machines")).text()).contains(running.endpoints());
        assertThat(call(RawRequest.get("/v2/keys/a%20b?quorum=true")).text()).contains("\"value\":\"raw\"");
        RawResponse put =
                call(RawRequest.of("PUT", "/v2/keys/raw").withBody("application/x-www-form-urlencoded", "value=%26"));
        assertThat(put.status()).isEqualTo(201);
        assertThat(etcd.keys().get("/raw").node().value()).isEqualTo("&");
        RawResponse head = call(RawRequest.of("HEAD", "/v2/keys/raw"));
        assertThat(head.body()).isEmpty();
        assertThat(head.headers().first("X-Etcd-Index")).isPresent();
        assertThat(call(RawRequest.get("/nothing")).text()).isEqualTo("404 page not found\n");
    }

    private RawResponse call(RawRequest request) {
        return running.style() == ApiStyle.BLOCKING
                ? etcd.call(request)
                : etcd.async().call(request).join();
    }
}
