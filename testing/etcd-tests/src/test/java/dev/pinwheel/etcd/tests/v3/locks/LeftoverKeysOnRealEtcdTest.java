package dev.pinwheel.etcd.tests.v3.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.tests.support.SharedEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks on real etcd that when a lock reuses a lease, it deletes any keys that earlier locks left on that lease
 * (L3.3).
 */
@Tag("real-etcd")
@Tag("slow")
class LeftoverKeysOnRealEtcdTest {
    @RegisterExtension
    static final SharedEtcd SERVER = new SharedEtcd();

    @Test
    void firstCheck_deletesOnlyKeysOfEarlierHolds() {
        EtcdClient client = SERVER.client().withNamespace("team/");
        try (EtcdClient other = SERVER.newClient()) {
            Kv kv = other.kv();
            long lease;
            try (Lock _ = client.locks().acquire("first")) {
                lease = kv.get(Get.prefix("team/")).first().orElseThrow().leaseId();
                kv.put(Put.of("earlier", "").withLease(lease));
            }
            String own = "team/second/" + Long.toHexString(lease);
            try (Lock second = client.locks().acquire("second")) {
                kv.put(Put.of("attached", "").withLease(lease));
                assertThat(keys(kv)).containsExactly("attached", "earlier", own);

                await().atMost(Duration.ofSeconds(30)).until(() -> !keys(kv).contains("earlier"));
                assertThat(keys(kv)).containsExactly("attached", own);
                assertThat(second.isHeld()).isTrue();

                kv.delete(own);
                await().until(() -> keys(kv), List::isEmpty);
                assertThat(second.isHeld()).isFalse();
            }
        }
    }

    private static List<String> keys(Kv kv) {
        return kv.get(Get.range(KeyRange.all())).entries().stream()
                .map(KeyValue::key)
                .toList();
    }
}
