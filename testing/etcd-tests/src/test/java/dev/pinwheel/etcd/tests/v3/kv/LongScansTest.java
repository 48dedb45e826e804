package dev.pinwheel.etcd.tests.v3.kv;

import static dev.pinwheel.etcd.tests.v3.kv.LongRange.ALL;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.tests.support.EachTransport;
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
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests multi-page scans against the embedded cluster, over real sockets (K5.2, K5.3). */
@Tag("slow")
class LongScansTest {
    private static final String NAMESPACE = "team/";

    private static EmbeddedEtcd cluster;
    private static List<KeyValue> expected;

    @BeforeAll
    static void start() {
        cluster = EmbeddedEtcd.builder().members(1).start();
        try (EtcdClient etcd = builder().build()) {
            LongRange.write(kv(etcd), "v");
            expected = kv(etcd).get(ALL).entries();
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @EachTransport
    void scanMirrorAndSnapshot_readAllPages(String transport) {
        try (EtcdClient etcd = builder().transport(transport).build()) {
            LongRange.assertSame(kv(etcd).scan(ALL).stream().toList(), expected);

            try (Mirror mirror = kv(etcd).mirror(LongRange.KEYS)) {
                LongRange.assertSame(List.copyOf(mirror.entries()), expected);
            }

            try (Watcher watcher = kv(etcd).watch(LongRange.KEYS, WatchOptions.fromSnapshot())) {
                WatchEvent first = watcher.next(Duration.ofSeconds(10)).orElseThrow();
                LongRange.assertSame(((WatchEvent.Snapshot) first).entries(), expected);
            }
        }
    }

    @Test
    void options_holdForEachPage() {
        try (EtcdClient etcd = builder().build()) {
            LongRange.assertScans(kv(etcd), ALL.limit(1400).serializable());

            long first =
                    expected.stream().mapToLong(KeyValue::modRevision).min().orElseThrow();
            LongRange.assertScans(
                    kv(etcd), ALL.modifiedBetween(first + 1, Long.MAX_VALUE).createdBetween(0, first + 9));
            LongRange.assertScans(kv(etcd), ALL.limit(700));
            LongRange.assertScans(kv(etcd), Get.prefix("long/1/"));
        }
    }

    @Test
    void bodyLimit_makesPagesSmaller() {
        try (EtcdClient etcd = builder().bodyLimit(500_000).build()) {
            LongRange.assertSame(kv(etcd).scan(ALL).stream().toList(), expected);
        }
    }

    private static EtcdClient.Builder builder() {
        return V3Clients.builder().endpoints(cluster.endpoints());
    }

    private static Kv kv(EtcdClient etcd) {
        return etcd.withNamespace(NAMESPACE).kv();
    }
}
