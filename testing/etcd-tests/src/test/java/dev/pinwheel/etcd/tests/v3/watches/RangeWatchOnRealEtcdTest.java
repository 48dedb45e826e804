package dev.pinwheel.etcd.tests.v3.watches;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.examples.WatchesExample;
import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.GatewayCompaction;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests v3 watches and mirrors against real etcd, on every transport that supports gRPC. */
@Tag("real-etcd")
class RangeWatchOnRealEtcdTest {
    private static final Duration SOON = Duration.ofSeconds(10);

    @AutoClose
    private static RealEtcdCommand etcd;

    @BeforeAll
    static void start() {
        etcd = RealEtcdCommand.start(V3Clients.VERSION);
    }

    static Stream<String> transports() {
        return ServiceLoader.load(TransportFactory.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(factory -> factory.capabilities().contains(Capability.GRPC))
                .map(TransportFactory::name)
                .filter(V3Clients.TRANSPORTS::contains);
    }

    private static EtcdClient client(String transport) {
        return V3Clients.builder()
                .transport(transport)
                .endpoints(etcd.endpoints())
                .build();
    }

    private static WatchEvent next(Watcher watcher) {
        return watcher.next(SOON).orElseThrow();
    }

    @ParameterizedTest // V1, K6
    @MethodSource("transports")
    void watch_deliversChangesOfItsNamespace(String transport) {
        try (EtcdClient client = client(transport)) {
            Kv kv = client.withNamespace(transport + "/watch/").kv();
            try (Watcher watcher =
                    kv.watch(KeyRange.all(), WatchOptions.fromNow().withPrevious())) {
                client.kv().put(transport + "/watch0", "outside");
                kv.put("a", "1");
                KeyValue first = kv.get("a").orElseThrow();
                long second = kv.put("a", "2").header().revision();
                kv.delete("a");

                WatchEvent.Put created = (WatchEvent.Put) next(watcher);
                assertThat(created.entry()).isEqualTo(first);
                assertThat(created.previous()).isEmpty();
                WatchEvent.Put changed = (WatchEvent.Put) next(watcher);
                assertThat(changed.previous()).contains(first);
                assertThat(changed.position().revision()).isEqualTo(second);
                WatchEvent.Delete deleted = (WatchEvent.Delete) next(watcher);
                assertThat(deleted.key()).isEqualTo("a");
                assertThat(deleted.previous().map(KeyValue::value)).contains("2");
                assertThat(watcher.position()).isEqualTo(deleted.position());
            }
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void positionWithinATransaction_repeatsTheTransaction(String transport) {
        try (EtcdClient client = client(transport)) {
            Kv kv = client.withNamespace(transport + "/txn/").kv();
            try (Watcher watcher = kv.watch(KeyRange.all())) {
                long revision = kv.commit(Txn.when().then(Put.of("a", "1"), Put.of("b", "1")))
                        .header()
                        .revision();
                WatchPosition within = next(watcher).position();
                WatchPosition after = next(watcher).position();
                assertThat(within.revision()).isEqualTo(revision - 1);
                assertThat(after.revision()).isEqualTo(revision);
                try (Watcher resumed = kv.watch(KeyRange.all(), WatchOptions.from(within))) {
                    assertThat(((WatchEvent.Put) next(resumed)).key()).isEqualTo("a");
                }
            }
        }
    }

    @ParameterizedTest // V4
    @MethodSource("transports")
    void compactedHistory_isAGap(String transport) throws InterruptedException {
        try (EtcdClient client = client(transport)) {
            Kv kv = client.withNamespace(transport + "/gap/").kv();
            long first = kv.put("a", "1").header().revision();
            WatchPosition last = kv.put("a", "2").position();
            GatewayCompaction.compact(etcd.endpoints().get(0), last.revision());

            try (Watcher watcher = kv.watch(KeyRange.all(), WatchOptions.after(first - 1))) {
                assertThatThrownBy(() -> next(watcher))
                        .isInstanceOfSatisfying(WatchGapException.class, gap -> {
                            assertThat(gap.reason()).isEqualTo(GapReason.HISTORY_CLEARED);
                            assertThat(gap.from()).isEqualTo(first);
                            assertThat(gap.position()).isEqualTo(last);
                        })
                        .hasMessageContaining("snapshotAfterGap()");
            }
            WatchOptions resync = WatchOptions.after(first - 1).snapshotAfterGap();
            try (Watcher watcher = kv.watch(KeyRange.all(), resync)) {
                WatchEvent.Snapshot snapshot = (WatchEvent.Snapshot) next(watcher);
                assertThat(snapshot.afterGap()).isTrue();
                assertThat(snapshot.entries()).extracting(KeyValue::value).containsExactly("2");
                kv.put("a", "3");
                assertThat(next(watcher)).isInstanceOf(WatchEvent.Put.class);
            }
        }
    }

    @ParameterizedTest // V4
    @MethodSource("transports")
    void futureRevision_isAGap(String transport) {
        try (EtcdClient client = client(transport);
                Watcher watcher = client.kv().watch(KeyRange.all(), WatchOptions.after(1_000_000))) {
            assertThatThrownBy(() -> next(watcher))
                    .isInstanceOf(WatchGapException.class)
                    .hasMessageContaining("or the watch started ahead of the cluster's revision");
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void callbacks_getEventsUntilCancelled(String transport) throws InterruptedException {
        try (EtcdClient client = client(transport)) {
            Kv kv = client.withNamespace(transport + "/callback/").kv();
            WatchPosition start = kv.put("before", "1").position();
            BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
            CompletableFuture<Void> watch = client.withNamespace(transport + "/callback/")
                    .async()
                    .kv()
                    .watch(KeyRange.prefix("a"), WatchOptions.from(start).withoutPuts(), event -> {
                        events.add(event);
                        throw new IllegalStateException("a test");
                    });
            kv.put("a1", "1");
            kv.delete("a1");
            kv.put("a2", "1");
            kv.delete(Delete.prefix("a"));
            assertThat(List.of(events.take(), events.take()))
                    .extracting(event -> ((WatchEvent.Delete) event).key())
                    .containsExactly("a1", "a2");
            watch.cancel(true);
            assertThat(watch).isCancelled();
        }
    }

    @Test // W11
    void position_followsAQuietRange() {
        assumeFalse(V3Clients.VERSION.equals("3.4"), "the 3.4.23 of Debian cannot report progress in order");
        try (EtcdClient client = client(V3Clients.TRANSPORT);
                Watcher watcher = client.kv().watch(KeyRange.key("quiet"))) {
            long revision = client.kv().put("loud", "1").header().revision();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> watcher.position().revision() >= revision);
        }
    }

    @Test // V1, W11
    void example_continuesAtItsPosition(@TempDir Path dir) throws InterruptedException {
        Path stored = dir.resolve("position");
        try (EtcdClient client = client(V3Clients.TRANSPORT)) {
            follow(client, stored, client.kv().put("services/a", "1").position());
            follow(
                    client,
                    stored,
                    client.kv().put("services/b", "written between two runs").position());
        }
    }

    private static void follow(EtcdClient client, Path stored, WatchPosition until) throws InterruptedException {
        Thread thread = new Thread(
                () -> {
                    try {
                        WatchesExample.follow(client, stored);
                    } catch (CallCancelledException interrupted) {
                        // Expected: the test stops the example by interrupting it.
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                "example");
        thread.start();
        Awaitility.await()
                .ignoreExceptions()
                .until(() -> Files.readString(stored).equals(until.toString()));
        thread.interrupt();
        thread.join();
    }

    @Test // V5
    void mirror_givesAPartOfItsRange_andThePositionOfItsEntries() {
        try (EtcdClient client = V3Clients.builder().endpoints(etcd.endpoints()).build()) {
            Kv kv = client.withNamespace("contents/").kv();
            List.of("db/a", "web/a", "web/b", "web0").forEach(key -> kv.put(key, "1"));
            try (Mirror mirror = kv.mirror(KeyRange.all())) {
                WatchPosition elsewhere = client.kv().put("elsewhere", "1").position();
                mirror.await(elsewhere);
                Mirror.Contents contents = mirror.contents();
                List<KeyValue> web = mirror.entries(KeyRange.prefix("web/"));
                mirror.await(kv.put("web/c", "1").position());

                assertThat(web).extracting(KeyValue::key).containsExactly("web/a", "web/b");
                assertThat(mirror.entries(KeyRange.prefix("web/"))).hasSize(3);
                assertThat(contents.entries()).hasSize(4);
                assertThat(contents.position()).isEqualTo(elsewhere);
                try (Watcher later = kv.watch(KeyRange.all(), WatchOptions.from(contents.position()))) {
                    assertThat(((WatchEvent.Put) next(later)).key()).isEqualTo("web/c");
                }
            }
        }
    }

    @ParameterizedTest // V5
    @MethodSource("transports")
    void mirror_includesOwnWrites(String transport) {
        try (EtcdClient client = client(transport)) {
            Kv kv = client.withNamespace(transport + "/mirror/").kv();
            kv.put("a", "1");
            try (Mirror mirror = kv.mirror(KeyRange.all())) {
                assertThat(mirror.entries()).extracting(KeyValue::value).containsExactly("1");
                BlockingQueue<List<KeyValue>> seen = new LinkedBlockingQueue<>();
                mirror.onChange(seen::add);
                assertThat(seen.poll()).hasSize(1);

                WatchPosition written = kv.put("b", "2").position();
                mirror.await(written);
                assertThat(mirror.get("b").map(KeyValue::value)).contains("2");
                mirror.await(client.kv().put("elsewhere", "1").position());
                assertThat(mirror.age()).isLessThan(SOON);
                kv.delete(Delete.range(KeyRange.all()));
                Awaitility.await()
                        .untilAsserted(
                                () -> assertThat(seen).last().asInstanceOf(LIST).isEmpty());
            }
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void mirror_ofAForbiddenRange_isRefused(String transport) {
        try (RealEtcdCommand secured = RealEtcdCommand.start(V3Clients.VERSION, "--auth");
                EtcdClient guest = V3Clients.builder()
                        .transport(transport)
                        .endpoints(secured.endpoints())
                        .build()) {
            assertThatThrownBy(() -> guest.kv().mirror(KeyRange.all())).isInstanceOf(RefusedException.class);
        }
    }

    @Test // V5: etcd keeps sending events after read permission is revoked, so the client has to detect this itself.
    @Tag("slow")
    void mirror_afterPermissionIsRevoked_throwsPermissionDenied() {
        try (RealEtcdCommand secured = RealEtcdCommand.start(V3Clients.VERSION, "--auth");
                EtcdClient root = secured(secured, "root", "root");
                EtcdClient app = secured(secured, "app", "secret")) {
            KeyRange range = KeyRange.prefix("a/");
            root.auth().roles().add("reader");
            root.auth().roles().grant("reader", PermissionType.READ, range);
            root.auth().users().add("app", "secret");
            root.auth().users().grant("app", "reader");
            try (Mirror mirror = app.kv().mirror(range)) {
                assertThat(mirror.age()).isLessThan(SOON);
                root.auth().roles().revoke("reader", range);
                Awaitility.await()
                        .atMost(Duration.ofSeconds(20))
                        .untilAsserted(() -> assertThatThrownBy(mirror::age)
                                .isInstanceOfSatisfying(
                                        RefusedException.class,
                                        refused -> assertThat(refused.reason())
                                                .isEqualTo(RefusedException.Reason.PERMISSION_DENIED)));
                assertThatThrownBy(mirror::entries).isInstanceOf(RefusedException.class);
            }
        }
    }

    private static EtcdClient secured(RealEtcdCommand etcd, String user, String password) {
        return V3Clients.builder()
                .endpoints(etcd.endpoints())
                .credentials(user, password)
                .build();
    }
}
