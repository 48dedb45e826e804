package dev.pinwheel.etcd.tests.operations;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pinwheel.etcd.ClientStats;
import dev.pinwheel.etcd.ClusterClient;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.OnGap;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests how a client reports its state through listener events, log messages and statistics (O3, O4). */
@Isolated("the tests read the log of all clients")
class ClientStateTest {
    private final RecordingClientListener events = new RecordingClientListener();

    @AutoClose
    private final ClientLog log = new ClientLog();

    @AutoClose
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(3);

    @Test
    @Tag("slow")
    void lostQuorum_isAnOutageThatAnIdleClientSeesEnd() {
        try (EtcdClient etcd = v3().build()) {
            cluster.members().subList(1, 3).forEach(EmbeddedMember::kill);
            assertThatThrownBy(
                            () -> etcd.withDeadline(Duration.ofSeconds(1)).kv().get("a"))
                    .isInstanceOf(EtcdException.class);
            events.expect("unavailable");

            etcd.kv().get(Get.key("a").serializable());
            assertThat(etcd.clientStats().isAvailable()).isFalse();

            cluster.members().get(1).restart();
            events.expect("available");
        }
    }

    @Test
    @Tag("slow")
    @Tag("real-time")
    void oneFailedCall_isNoOutage() {
        try (EtcdClient etcd = v3().endpoints(cluster.endpoints().subList(0, 1)).build()) {
            cluster.faults().next(1).inject(Fault.resetAfterApplying());
            assertThatThrownBy(() -> etcd.kv().put("a", "1")).isInstanceOf(ClusterException.class);

            await().during(Duration.ofSeconds(7))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> etcd.clientStats().isAvailable());
            assertThat(log.lines()).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void withoutProbes_callsShowTheOutage() {
        try (EtcdV2Client etcd = v2().quorumProbeInterval(Duration.ZERO).build()) {
            cluster.members().forEach(EmbeddedMember::kill);
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> catchThrowable(() -> etcd.keys().get("/")) != null
                            && !etcd.clientStats().isAvailable());

            cluster.members().forEach(EmbeddedMember::restart);
            etcd.keys().get("/");
            events.expect("unavailable", "available");
        }
    }

    @Test
    void closing_isNoLoss() {
        EtcdClient etcd = Timeouts.steady(v3()).build();
        var locks = etcd.locks().withTtl(Duration.ofSeconds(30)); // Closing waits for a tenth of it.
        locks.acquire("x").close();
        Lock lock = locks.acquire("x");
        var registration = etcd.leases().register(Put.of("web", "1"), Duration.ofMinutes(5));
        assertThat(etcd.clientStats().locksHeld()).isOne();
        etcd.close();
        registration.close();
        assertThat(lock.isHeld()).isFalse();

        assertThat(etcd.clientStats().isClosed()).isTrue();
        assertThat(log.lines()).isEmpty();
    }

    @Test
    void gap_isReportedWhetherTheWatchGoesOnOrNot() {
        try (EtcdClient etcd = Timeouts.steady(v3()).build();
                EtcdV2Client v2 = Timeouts.steady(v2()).build()) {
            etcd.kv().put("a", "1");
            etcd.maintenance().compact(etcd.kv().put("a", "2").position().revision());
            WatchOptions early = WatchOptions.after(1);
            try (Watcher ends = etcd.kv().watch(KeyRange.key("a"), early);
                    Watcher goesOn = etcd.kv().watch(KeyRange.key("a"), early.snapshotAfterGap())) {
                assertThatThrownBy(ends::next).isInstanceOf(WatchGapException.class);
                goesOn.next();
            }
            events.expect("watchGap HISTORY_CLEARED", "watchGap HISTORY_CLEARED");

            var foreign =
                    dev.pinwheel.etcd.v2.keys.WatchOptions.from(new WatchPosition(WatchPosition.ApiVersion.V2, "1", 1));
            try (var ends = v2.keys().watcher("/a", foreign);
                    var goesOn = v2.keys().watcher("/a", foreign.withOnGap(OnGap.RESYNC))) {
                assertThatThrownBy(ends::next).isInstanceOf(WatchGapException.class);
                goesOn.next();
            }
            events.expect("watchGap OTHER_CLUSTER", "watchGap OTHER_CLUSTER");
        }
        assertThat(log.lines())
                .hasSize(4)
                .filteredOn(line -> line.endsWith("Resuming from a snapshot"))
                .hasSize(2);
    }

    @Test
    void slowConsumer_agesItsWatch() {
        try (EtcdClient etcd = Timeouts.lengthen(v3()).build();
                Watcher watcher = etcd.kv().watch(KeyRange.key("a"))) {
            checkAge(etcd, () -> etcd.kv().put("a", "1"), watcher::next);
        }
        try (EtcdV2Client etcd = Timeouts.lengthen(v2()).build();
                var watcher = etcd.keys().watcher("/a")) {
            checkAge(etcd, () -> etcd.keys().set("/a", "1"), watcher::next);
        }
    }

    private static void checkAge(ClusterClient client, Runnable write, Runnable take) {
        await().until(() -> client.clientStats().oldestWatch().isZero());
        write.run();
        write.run();
        await().until(() -> client.clientStats().oldestWatch().toMillis() > 200);
        take.run();
        take.run();
        await().until(() -> client.clientStats().oldestWatch().isZero());
    }

    @Test
    void callsAboveTheLimit_countAsWaiting() {
        try (EtcdClient etcd = Timeouts.steady(v3()).maxConcurrentCalls(2).build()) {
            cluster.members().forEach(EmbeddedMember::pause);
            var reads =
                    Stream.generate(() -> etcd.async().kv().get("a")).limit(5).toList();
            assertThat(etcd.clientStats())
                    .extracting(ClientStats::callsRunning, ClientStats::callsWaiting)
                    .containsExactly(2, 3);

            cluster.members().forEach(EmbeddedMember::resume);
            reads.forEach(CompletableFuture::join);
            assertThat(etcd.clientStats())
                    .extracting(ClientStats::callsRunning, ClientStats::callsWaiting)
                    .containsExactly(0, 0);
        }
    }

    private EtcdClient.Builder v3() {
        return EtcdClient.builder()
                .endpoints(cluster.endpoints())
                .transport("jdk")
                .listener(events);
    }

    private EtcdV2Client.Builder v2() {
        return EtcdV2Client.builder()
                .endpoints(cluster.endpoints())
                .transport("okhttp")
                .listener(events);
    }
}
