package dev.pinwheel.etcd.tests.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A real etcd with data that a released version has written: a snapshot from a client that held a lock, a leadership
 * and a registration for a day, and ended without closing them.
 */
@Tag("real-etcd")
class ReleasedDataTest {
    private static final Path SNAPSHOT = Path.of("src/test/resources/released/etcd-3.6.db");
    private static final String OLD_GUARD = "pinwheel/e540b2b3476314f/1";

    private static RealEtcd cluster;
    private static EtcdClient etcd;

    @BeforeAll
    static void restore() throws IOException, InterruptedException {
        cluster = RealEtcd.restore("3.6", SNAPSHOT);
        etcd = Timeouts.forSlowMachine(EtcdClient.builder())
                .transport("jdk")
                .endpoints(cluster.endpoints())
                .build();
    }

    @AfterAll
    static void stop() {
        if (etcd != null) {
            etcd.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void lock_isTaken() {
        assertThat(etcd.locks().tryAcquire("printer", Duration.ZERO)).isEmpty();
    }

    @Test
    void leadership_isHeld() {
        assertThat(etcd.elections().leader("boss")).contains("candidate-1");
    }

    @Test
    void scanOfEverything_hasAllEntriesButNoGuard() {
        List<KeyValue> entries =
                etcd.kv().scan(Get.range(KeyRange.all())).stream().toList();

        assertThat(entries)
                .extracting(KeyValue::key)
                .containsExactly(
                        "boss/22405b7621b96cc6",
                        "guarded",
                        "ns/inside",
                        "once/1",
                        "plain",
                        "printer/3d57cd382a0ec8b3",
                        "services/reports/7");
        assertThat(entries).last().extracting(KeyValue::value).isEqualTo("10.0.0.7:8080");
    }

    @Test
    void exactlyOnceWrite_worksBesideOldGuard() {
        Kv kv = etcd.kv();

        kv.exactlyOnce().put("plain", "newer value");

        assertThat(kv.get("plain").map(KeyValue::value)).contains("newer value");
        List<KeyValue> guards =
                kv.scan(Get.range(KeyRange.prefix("pinwheel/"))).stream().toList();
        assertThat(guards)
                .hasSize(2)
                .anySatisfy(guard -> assertThat(guard.key()).isEqualTo(OLD_GUARD));
        assertThat(guards).extracting(KeyValue::value).containsOnly("");
    }

    /** The id of a restored cluster differs, so etcd cannot tell what has changed since. */
    @Test
    void watchFromStoredPosition_beginsWithSnapshot() throws InterruptedException {
        WatchOptions options =
                WatchOptions.from(WatchPosition.parse("v3:5908a045cd130ec@7")).snapshotAfterGap();

        try (Watcher watcher = etcd.kv().watch(KeyRange.prefix("services/"), options)) {
            assertThat(watcher.next(Duration.ofSeconds(30)))
                    .get()
                    .isInstanceOfSatisfying(
                            WatchEvent.Snapshot.class,
                            snapshot -> assertThat(snapshot.entries()).hasSize(1));
        }
    }
}
