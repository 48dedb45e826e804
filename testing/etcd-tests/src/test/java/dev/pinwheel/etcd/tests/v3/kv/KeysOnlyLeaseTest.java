package dev.pinwheel.etcd.tests.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lease.Lease;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a keys-only read never reports a leased key as having no lease, although etcd 3.7 omits lease IDs. */
class KeysOnlyLeaseTest {

    @ParameterizedTest
    @ValueSource(strings = {"3.6", "3.7"})
    void leaseId_onTheEmbeddedCluster_isRightOrThrows(String version) {
        try (EmbeddedEtcd cluster =
                EmbeddedEtcd.builder().members(1).version(version).start()) {
            assertRightOrThrows(V3Clients.builder().endpoints(cluster.endpoints()), version);
        }
    }

    @Tag("real-etcd")
    @Tag("slow")
    @ParameterizedTest
    @FieldSource(EtcdVersions.EACH_VERSION)
    void leaseId_onRealEtcd_isRightOrThrows(String version) {
        try (RealEtcd cluster = RealEtcd.startVersion(version, 1)) {
            assertRightOrThrows(V3Clients.builder().endpoints(cluster.endpoints()), version);
        }
    }

    private static void assertRightOrThrows(EtcdClient.Builder builder, String version) {
        try (EtcdClient etcd = builder.build();
                Lease lease = etcd.leases().grant(Duration.ofMinutes(5))) {
            Kv kv = etcd.withNamespace("app/").kv();
            kv.put(Put.of("k/leased", "").withLease(lease));
            kv.put("k/permanent", "");
            Get keys = Get.prefix("k/").keysOnly();

            for (List<KeyValue> entries : List.of(
                    kv.get(keys).entries(),
                    kv.joined().get(keys).entries(),
                    kv.scan(keys).stream().toList(),
                    kv.commit(Txn.when().then(keys)).get(0).entries())) {
                if (version.equals("3.7")) {
                    assertThatIllegalStateException().isThrownBy(entries.get(0)::leaseId);
                } else {
                    assertThat(entries.get(0).leaseId()).isEqualTo(lease.id());
                }
                assertThatIllegalStateException().isThrownBy(entries.get(1)::leaseId);
            }
            assertThat(kv.get(Get.prefix("k/")).entries())
                    .extracting(KeyValue::leaseId)
                    .containsExactly(lease.id(), 0L);
        }
    }
}
