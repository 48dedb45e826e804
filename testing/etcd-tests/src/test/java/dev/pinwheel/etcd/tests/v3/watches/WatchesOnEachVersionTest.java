package dev.pinwheel.etcd.tests.v3.watches;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Tests watch and mirror behavior that differs between etcd versions. Authentication is enabled, which makes recent
 * etcd releases hide their version.
 */
@Tag("real-etcd")
@Tag("slow")
@ParameterizedClass
@FieldSource(EtcdVersions.EACH_VERSION)
class WatchesOnEachVersionTest {
    private static final Duration SOON = Duration.ofSeconds(10);
    private static RealEtcdCommand etcd;

    @Parameter
    String version;

    private EtcdClient client;
    private Kv kv;

    @BeforeParameterizedClassInvocation
    static void start(String version) {
        etcd = RealEtcdCommand.start(version, "--auth");
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        if (etcd != null) { // The field is null if this etcd version is not installed.
            etcd.close();
            etcd = null;
        }
    }

    @BeforeEach
    void connect() {
        client = V3Clients.builder()
                .endpoints(etcd.endpoints())
                .credentials("root", "root")
                .build();
        kv = client.withDeadline(SOON).kv();
    }

    @AfterEach
    void close() {
        client.close();
    }

    private static WatchEvent next(Watcher watcher) {
        return watcher.next(SOON).orElseThrow();
    }

    @Test // V5
    void gapOfAnotherWatch_doesNotDelayAMirror() {
        try (Mirror mirror = kv.mirror(KeyRange.key("quiet"))) {
            WatchPosition old = kv.put("other", "0").position();
            kv.put("other", "1");
            client.maintenance().compact(kv.put("other", "2").position().revision());
            try (Watcher watcher =
                    kv.watch(KeyRange.key("other"), WatchOptions.from(old).snapshotAfterGap())) {
                assertThat(next(watcher)).isInstanceOf(WatchEvent.Snapshot.class);
            }
            mirror.await(kv.put("other", "3").position());
        }
    }

    @Test // V5
    void watchAtThePresent_doesNotDelayAMirror() {
        try (Mirror first = kv.mirror(KeyRange.key("quiet"))) {
            WatchPosition written = kv.put("other", "0").position();
            try (Mirror second = kv.mirror(KeyRange.key("other"))) {
                first.await(written);
                assertThat(second.entries()).hasSize(1);
            }
        }
    }

    @Test // V5
    void revisionThatEndsWithAGuard_isComplete() {
        // Delete other tests' keys, so that the exactly-once guard key sorts last.
        kv.delete(Delete.range(KeyRange.all()));
        kv.exactlyOnce().put("a", "1");
        kv.put("b", "1");
        try (Mirror mirror = kv.mirror(KeyRange.all());
                Watcher watcher = kv.watch(KeyRange.all())) {
            WatchPosition deleted = kv.delete(Delete.range(KeyRange.all())).position();
            mirror.await(deleted);
            assertThat(mirror.entries()).isEmpty();
            assertThat(next(watcher).position().revision()).isEqualTo(deleted.revision() - 1);
            assertThat(next(watcher).position()).isEqualTo(deleted);
        }
    }

    @Test // V1
    void deletionAtACompaction_isDeliveredOrAGap() {
        assertThat(eventAfterCompactedDeletion()).isInstanceOfAny(WatchEvent.Delete.class, WatchEvent.Snapshot.class);
    }

    @Test // V1.2: This is timing-sensitive, because the client waits only one second for the member's version.
    @Tag("real-time")
    void deletionAtACompaction_isAGapOnlyOnAnOldMember() {
        assertThat(eventAfterCompactedDeletion())
                .isInstanceOf(version.equals("3.4") ? WatchEvent.Snapshot.class : WatchEvent.Delete.class);
    }

    private WatchEvent eventAfterCompactedDeletion() {
        WatchPosition stored = kv.put("services/a", "1").position();
        long deleted = kv.delete(Delete.key("services/a")).position().revision();
        client.maintenance().compact(deleted);
        kv.put("services/b", "2");

        try (Watcher watcher =
                kv.watch(KeyRange.prefix("services/"), WatchOptions.from(stored).snapshotAfterGap())) {
            return next(watcher);
        }
    }

    @Test // V1.4: So many watches fill the member's queue for the stream, and 3.4.23 then drops their cancellations.
    void thousandWatchesFromACompactedPosition_allReportAGap() {
        WatchOptions stored = WatchOptions.from(kv.put("many", "").position());
        kv.put("many", "");
        client.maintenance().compact(kv.put("many", "").position().revision());

        List<CompletableFuture<Void>> watches = IntStream.range(0, 1000)
                .mapToObj(i -> client.async().kv().watch(KeyRange.key("many/" + i), stored, _ -> {}))
                .toList();

        await().atMost(Duration.ofMinutes(1)).until(() -> watches.stream().allMatch(CompletableFuture::isDone));
        assertThat(watches)
                .allSatisfy(watch -> assertThatThrownBy(watch::join).hasCauseInstanceOf(WatchGapException.class));
    }

    @Test // W11
    void newWatcherOfABusyKey_knowsItsPosition() {
        for (int i = 0; i < 50; i++) {
            WatchPosition before = kv.put("busy", "").position();
            CompletableFuture<?> write = client.async().kv().put("busy", "");
            try (Watcher watcher = kv.watch(KeyRange.key("busy"))) {
                assertThat(watcher.position().clusterId()).isEqualTo(before.clusterId());
                assertThat(watcher.position().revision()).isBetween(before.revision(), before.revision() + 1);
            }
            write.join();
        }
    }
}
