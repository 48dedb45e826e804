package dev.pinwheel.etcd.tests.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests transactions that read a range (K3.13), with the same cases on the embedded cluster and on real etcd. */
class RangeTransactionsTest {
    private static final KeyRange SEATS = KeyRange.prefix("seats/");

    @Test
    void transact_onTheEmbeddedCluster_protectsItsRanges() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            assertProtectsRanges(V3Clients.builder().endpoints(cluster.endpoints()));
        }
    }

    @Tag("real-etcd")
    @Tag("slow")
    @ParameterizedTest
    @FieldSource(EtcdVersions.EACH_VERSION)
    void transact_onRealEtcd_protectsItsRanges(String version) {
        try (RealEtcd cluster = RealEtcd.startVersion(version, 3)) {
            assertProtectsRanges(V3Clients.builder().endpoints(cluster.endpoints()));
        }
    }

    @Test
    void exactlyOnceTransact_afterALostResponse_isAppliedOnce() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdClient etcd =
                        V3Clients.builder().endpoints(cluster.endpoints()).build()) {
            Kv once = etcd.kv().exactlyOnce();
            once.put("seats/0", "");
            cluster.faults()
                    .next(1)
                    .matching(Requests.path("/etcdserverpb.KV/Txn"))
                    .inject(Fault.resetAfterApplying());

            once.transact(tx -> tx.put("seats/" + tx.get(SEATS).size(), ""));

            assertThat(once.scan(Get.range(SEATS))).extracting(KeyValue::key).containsExactly("seats/0", "seats/1");
        }
    }

    private static void assertProtectsRanges(EtcdClient.Builder builder) {
        try (EtcdClient etcd = builder.build()) {
            assertOmitsGuards(etcd.kv());
            for (Kv kv : List.of(etcd.kv(), etcd.withNamespace("team/").kv().exactlyOnce())) {
                assertRunsAgainOnlyIfTheRangeChanged(kv);
                assertSeesOwnWrites(kv);
                assertLimitsOnlyTransactionsThatWrite(kv);
            }
        }
    }

    /** Needs an empty cluster, so that the first commit creates a guard inside the range that was read. */
    private static void assertOmitsGuards(Kv kv) {
        assertThat(runs(kv.exactlyOnce(), KeyRange.all(), rival -> rival)).isOne();
        kv.put("z", "");

        assertThat(entries(kv, tx -> tx.get(KeyRange.all())))
                .extracting(KeyValue::key)
                .containsExactly("count", "z");
        assertThat(runs(kv.exactlyOnce(), KeyRange.all(), rival -> rival.put("a", "")))
                .isEqualTo(2);
        assertThat(runs(kv.exactlyOnce(), KeyRange.all(), rival -> rival.put("y", "")))
                .isEqualTo(2);
    }

    private static void assertRunsAgainOnlyIfTheRangeChanged(Kv kv) {
        assertThat(runs(kv, SEATS, rival -> rival)).as("empty").isOne();
        assertThat(runs(kv, SEATS, rival -> rival.put("seats/a", "")))
                .as("first key")
                .isEqualTo(2);
        assertThat(runs(kv, SEATS, rival -> rival.put("seats/b", "")))
                .as("new key")
                .isEqualTo(2);
        assertThat(runs(kv, SEATS, rival -> rival.put("seats/a", "2")))
                .as("changed key")
                .isEqualTo(2);
        assertThat(runs(kv, SEATS, rival -> rival.put("seats0", "")))
                .as("key outside")
                .isOne();
        assertThat(runs(kv, SEATS, rival -> rival.delete("seats/b")))
                .as("deleted key")
                .isEqualTo(2);
        assertThat(kv.get("count").map(KeyValue::value)).contains("1");
    }

    private static void assertSeesOwnWrites(Kv kv) {
        Bytes binary = Bytes.of(new byte[] {'o', '/', (byte) 0xff});
        KeyRange range = KeyRange.prefix("o/");
        kv.putAll(List.of(Put.of("o/b", "old"), Put.of("o/c", "old"), Put.of(binary, Bytes.utf8("old"))));

        List<KeyValue> seen = entries(kv, tx -> {
            tx.put("o/c", "before").put("outside", "");
            tx.delete(tx.get(range).getLast().keyBytes()).put("o/a", "after");
            return tx.get(range);
        });

        assertThat(seen).extracting(KeyValue::value).containsExactly("after", "old", "before");
        assertThat(kv.scan(Get.range(range))).extracting(KeyValue::key).containsExactly("o/a", "o/b", "o/c");
    }

    private static void assertLimitsOnlyTransactionsThatWrite(Kv kv) {
        KeyRange range = KeyRange.prefix("many/");
        kv.putAll(
                IntStream.range(0, 120).mapToObj(i -> Put.of("many/a" + i, "")).toList());
        assertThat(runs(kv, range, rival -> rival)).isOne();

        kv.putAll(IntStream.range(0, 8).mapToObj(i -> Put.of("many/b" + i, "")).toList());
        assertThat(entries(kv, tx -> tx.get(range))).hasSize(128);
        assertThatThrownBy(() -> runs(kv, range, rival -> rival))
                .isInstanceOfSatisfying(RefusedException.class, refused -> {
                    assertThat(refused.reason()).isEqualTo(Reason.TOO_LARGE);
                    assertThat(refused.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                })
                .hasMessageContainingAll("narrower range", "version key")
                .hasMessageNotContaining("Split");
    }

    private static List<KeyValue> entries(Kv kv, Function<Kv.Transaction, List<KeyValue>> work) {
        return kv.transact(work);
    }

    /** Stores the range's size while a rival commits after the first read. Returns how often the function ran. */
    private static int runs(Kv kv, KeyRange range, Function<Kv.Transaction, Kv.Transaction> rival) {
        AtomicInteger runs = new AtomicInteger();
        kv.transact(tx -> {
            int count = tx.get(range).size();
            if (runs.incrementAndGet() == 1) {
                kv.transact(rival);
            }
            return tx.put("count", Integer.toString(count));
        });
        return runs.get();
    }
}
