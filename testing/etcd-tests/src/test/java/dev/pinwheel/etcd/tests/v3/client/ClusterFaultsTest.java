package dev.pinwheel.etcd.tests.v3.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Injection;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how the embedded cluster's injected faults appear to a client: expired leases, lost watch history and random
 * faults.
 */
class ClusterFaultsTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    @Test
    void expireLeases_deletesOnlyTheirKeys_atAllMembers() {
        try (EmbeddedEtcd cluster =
                        EmbeddedEtcd.builder().members(3).followerLag(LONG).start();
                EtcdClient etcd = connect(cluster, 0);
                EtcdClient atFollower = connect(cluster, 2);
                Lock lock = etcd.locks().acquire("job")) {
            etcd.kv().put("stays", "1");
            atFollower.kv().put(Put.of("goes", "1").withTtl(Duration.ofHours(1)));

            cluster.expireLeases();

            assertThat(atFollower
                            .kv()
                            .get(Get.range(KeyRange.all()).serializable())
                            .entries())
                    .map(KeyValue::key)
                    .containsExactly("stays");
            assertThat(etcd.leases().list()).isEmpty();
            await().until(() -> !lock.isHeld());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.4", "3.7"})
    void loseWatchHistory_givesARunningWatchAGap(String version) {
        try (EmbeddedEtcd cluster =
                        EmbeddedEtcd.builder().members(3).version(version).start();
                EtcdClient writer = connect(cluster, 0);
                EtcdClient etcd = connect(cluster, 2);
                Watcher watcher = etcd.kv().watch(KeyRange.all())) {
            writer.kv().put("before", "1");
            assertThat(nextKey(watcher)).isEqualTo("before");

            cluster.loseWatchHistory(() -> writer.kv().put("lost", "1"));

            WatchGapException gap = catchThrowableOfType(WatchGapException.class, () -> watcher.next(LONG));
            assertThat(gap.reason()).isEqualTo(GapReason.HISTORY_CLEARED);
            try (Watcher next = etcd.kv().watch(KeyRange.all(), WatchOptions.from(gap.position()))) {
                writer.kv().put("after", "1");
                assertThat(nextKey(next)).isEqualTo("after");
            }
            assertThat(etcd.kv().get(Get.range(KeyRange.all())).entries())
                    .map(KeyValue::key)
                    .containsExactly("after", "before", "lost");
        }
    }

    @Test
    void loseWatchHistory_whoseWritesThrow_losesNothing() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdClient etcd = connect(cluster, 0);
                Watcher watcher = etcd.kv().watch(KeyRange.all())) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> cluster.loseWatchHistory(() -> {
                        etcd.kv().put("kept", "1");
                        throw new IllegalStateException("on purpose");
                    }))
                    .withMessage("on purpose");

            assertThat(nextKey(watcher)).isEqualTo("kept");
        }
    }

    @Test
    void expireLeasesAndLoseWatchHistory_withoutLeader_areRejected() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            cluster.members().get(0).kill();

            assertThatIllegalStateException().isThrownBy(cluster::expireLeases).withMessageContaining("no leader");
            assertThatIllegalStateException()
                    .isThrownBy(() -> cluster.loseWatchHistory(() -> {}))
                    .withMessageContaining("no leader");
        }
    }

    @Test
    void randomFaults_areListed_andEndWhenCleared() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.builder()
                        .members(3)
                        .electionTimeout(Duration.ofMillis(50))
                        .requestTimeout(Duration.ofMillis(500))
                        .start();
                EtcdClient etcd =
                        V3Clients.builder().endpoints(cluster.endpoints()).build()) {
            AtomicInteger writes = new AtomicInteger();
            etcd.awaitAvailable(LONG);
            Injection faults = cluster.faults().random(3);
            await().atMost(LONG).pollInterval(Duration.ofMillis(1)).untilAsserted(() -> {
                etcd.kv().exactlyOnce().put("count", Integer.toString(writes.incrementAndGet()));
                assertThat(faults.toString()).contains("seed 3", "lost a request", "lost a response", "was killed");
            });

            cluster.faults().clear();

            assertThat(cluster.members()).allMatch(member -> member.toString().endsWith("(running)"));
            assertThat(faults.remaining()).hasValue(0);
            etcd.awaitAvailable(LONG);
            assertThat(etcd.kv().get("count").orElseThrow().version())
                    .as("%s", faults)
                    .isEqualTo(writes.get());
            int hits = faults.hits();
            for (int i = 0; i < 50; i++) {
                etcd.kv().get("count");
            }
            assertThat(faults.toString().lines()).hasSize(1 + hits);
        }
    }

    private static String nextKey(Watcher watcher) {
        return ((WatchEvent.Put) watcher.next(LONG).orElseThrow()).key();
    }

    private static EtcdClient connect(EmbeddedEtcd cluster, int member) {
        return V3Clients.builder()
                .endpoints(cluster.endpoints().get(member).toString())
                .build();
    }
}
