package dev.pinwheel.etcd.tests.v3.kv;

import static dev.pinwheel.etcd.tests.v3.kv.LongRange.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Long scans over sockets, on the embedded cluster as etcd 3.7 (K5.2, K5.3). */
@Tag("slow")
class LongScansTest {
    private static final Requests STREAMS = Requests.path("/etcdserverpb.KV/RangeStream");
    private static final String NAMESPACE = "team/";

    private static EmbeddedEtcd cluster;
    private static List<KeyValue> expected;

    @BeforeAll
    static void start() {
        cluster = EmbeddedEtcd.builder().version("3.7").members(1).start();
        try (EtcdClient etcd = builder().build()) {
            LongRange.write(kv(etcd), "v");
            expected = kv(etcd).get(ALL).entries();
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void forget() {
        cluster.faults().clear();
        cluster.journal().clear();
    }

    @ParameterizedTest
    @FieldSource(V3Clients.EACH_TRANSPORT)
    void scanMirrorAndSnapshot_readStreams(String transport) {
        try (EtcdClient etcd = builder().transport(transport).build()) {
            LongRange.assertSame(kv(etcd).scan(ALL).stream().toList(), expected);
            assertThat(streams()).isEqualTo(3);

            try (Mirror mirror = kv(etcd).mirror(LongRange.KEYS)) {
                LongRange.assertSame(List.copyOf(mirror.entries()), expected);
            }
            assertThat(streams()).isEqualTo(6);

            try (Watcher watcher = kv(etcd).watch(LongRange.KEYS, WatchOptions.fromSnapshot())) {
                WatchEvent first = watcher.next(Duration.ofSeconds(10)).orElseThrow();
                LongRange.assertSame(((WatchEvent.Snapshot) first).entries(), expected);
            }
            assertThat(streams()).isEqualTo(9);
        }
    }

    @Test
    void options_holdForEachPage() {
        try (EtcdClient etcd = builder().build()) {
            LongRange.assertScans(kv(etcd), ALL.limit(1400).serializable());
            assertThat(streams()).isPositive();
            cluster.journal().clear();

            long first =
                    expected.stream().mapToLong(KeyValue::modRevision).min().orElseThrow();
            LongRange.assertScans(
                    kv(etcd), ALL.modifiedBetween(first + 1, Long.MAX_VALUE).createdBetween(0, first + 9));
            LongRange.assertScans(kv(etcd), ALL.limit(700));
            LongRange.assertScans(kv(etcd), Get.prefix("long/1/"));
            assertThat(streams()).as("filters and short scans need none").isZero();
        }
    }

    @Test
    void bodyLimit_endsAStreamEarlier() {
        try (EtcdClient etcd = builder().bodyLimit(2_100_000).build()) {
            LongRange.assertSame(kv(etcd).scan(ALL).stream().toList(), expected);
            assertThat(streams()).isGreaterThan(3);
        }
    }

    static Stream<Fault> refusals() {
        return Stream.of(
                Fault.status(12, "RangeStream is not supported by the gRPC proxy"),
                Fault.status(7, "RBAC: access denied"),
                Fault.answer(404, "<h1>no route</h1>"),
                Fault.resetBeforeResponse());
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void proxyRefusesStreams_scansReadPages_andAskOnce(Fault refusal) {
        cluster.faults().always().matching(STREAMS).inject(refusal);
        try (EtcdClient etcd = builder().build()) {
            LongRange.assertSame(kv(etcd).scan(ALL).stream().toList(), expected);
            LongRange.assertSame(kv(etcd).scan(ALL.limit(1400)).stream().toList(), expected.subList(0, 1400));
            assertThat(streams()).isEqualTo(1);
        }
    }

    private static long streams() {
        return cluster.journal().entries().stream()
                .filter(entry -> STREAMS.match(entry.request()))
                .count();
    }

    private static EtcdClient.Builder builder() {
        return V3Clients.builder().endpoints(cluster.endpoints());
    }

    private static Kv kv(EtcdClient etcd) {
        return etcd.withNamespace(NAMESPACE).kv();
    }
}
