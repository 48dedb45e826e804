package dev.pinwheel.etcd.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.fault.Injection;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Checks that the testing guide's matcher selects the write of a key, however the client sends it. */
class WriteMatcherTest {
    private static final String KEY = "stock/größe,42";

    static final List<Named<BiConsumer<EtcdClient, String>>> WRITES = List.of(
            Named.of("put", (etcd, key) -> etcd.kv().put(key, "9")),
            Named.of("delete", (etcd, key) -> etcd.kv().delete(key)),
            Named.of("putAll", (etcd, key) -> etcd.kv().putAll(List.of(Put.of("a", ""), Put.of(key, "9")))),
            Named.of(
                    "transact",
                    (etcd, key) -> etcd.kv()
                            .transact(tx -> tx.put("z", "" + tx.get(KEY)).put(key, "9"))),
            Named.of("exactly-once put", (etcd, key) -> etcd.kv().exactlyOnce().put(key, "9")),
            Named.of(
                    "exactly-once delete",
                    (etcd, key) -> etcd.kv().exactlyOnce().delete(key)),
            Named.of(
                    "batched",
                    (etcd, key) -> Stream.of("a", "b", "c", key, "z")
                            .map(each -> etcd.async().kv().joined().put(each, "9"))
                            .toList()
                            .forEach(CompletableFuture::join)));

    @AutoClose
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);

    @AutoClose
    private final EtcdClient etcd =
            V3Clients.builder().endpoints(cluster.endpoints()).build();

    @ParameterizedTest
    @FieldSource("WRITES")
    void write_hitsOnlyTheWriteOfItsKey(BiConsumer<EtcdClient, String> write) {
        Injection fault =
                cluster.faults().next(1).matching(Requests.write(KEY)).inject(Fault.delay(Duration.ofMillis(1)));

        etcd.kv().get(KEY);
        write.accept(etcd, KEY + "0");
        assertThat(fault.hits()).isZero();

        write.accept(etcd, KEY);
        assertThat(fault.hits()).isOne();
    }

    @Test
    void keyParameter_matchesAnExactlyOncePut() {
        etcd.kv().exactlyOnce().put(KEY, "9");

        assertThat(cluster.journal()
                        .applied(Requests.path("/etcdserverpb.KV/Txn").withParameter("key", KEY)))
                .hasSize(1);
    }
}
