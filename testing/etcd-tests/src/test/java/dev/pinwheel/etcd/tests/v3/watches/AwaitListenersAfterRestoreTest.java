package dev.pinwheel.etcd.tests.v3.watches;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that revisions from before a restore do not satisfy {@code Mirror.awaitListeners} (V5.12). */
@Tag("slow")
class AwaitListenersAfterRestoreTest {
    @Test
    void awaitListeners_writeAtALowerRevision_waitsForTheReload(@TempDir Path dir) throws Exception {
        try (RealEtcd cluster = RealEtcd.startVersion(V3Clients.VERSION, 1);
                EtcdClient etcd = V3Clients.builder()
                        .endpoints(cluster.endpoints())
                        .deadline(Duration.ofSeconds(30))
                        .build()) {
            etcd.kv().put("p/kept", "");
            etcd.maintenance().snapshot(dir.resolve("backup.db"));
            for (int i = 0; i < 20; i++) {
                etcd.kv().put("p/lost", "");
            }
            try (Mirror mirror = etcd.kv().mirror(KeyRange.prefix("p/"))) {
                AtomicReference<List<KeyValue>> cache = new AtomicReference<>(List.of());
                mirror.onChange(cache::set);
                mirror.awaitListeners(etcd.kv().put("p/lost", "").position());
                cluster.restartFrom(V3Clients.VERSION, dir.resolve("backup.db"));

                mirror.awaitListeners(etcd.kv().put("p/new", "").position());

                assertThat(cache.get()).map(KeyValue::key).containsExactly("p/kept", "p/new");
            }
        }
    }
}
