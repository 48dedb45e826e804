package dev.pinwheel.etcd.tests.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code Kv.children}, which lists the names directly under a prefix (K5.1). */
class ChildrenTest {
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
    private final EtcdClient etcd =
            V3Clients.builder().endpoints(cluster.endpoints()).build();
    private final Kv kv = etcd.kv();

    @AfterEach
    void close() {
        etcd.close();
        cluster.close();
    }

    private void write(String... keys) {
        kv.putAll(Stream.of(keys).map(key -> Put.of(key, "")).toList());
    }

    private void writeSubtree(String prefix) {
        write(IntStream.range(0, 150).mapToObj(i -> prefix + i).toArray(String[]::new));
    }

    /** Simulates a catalog that uses ZooKeeper-style paths, which have no trailing slash. */
    @Test
    void catalog_listsTheTablesOfEachDatabase() {
        write("/metadata", "/metadata-old/x", "/metadata/shop", "/metadata/shop-test/tables/users/columns/id");
        writeSubtree("/metadata/shop/tables/orders/versions/");
        writeSubtree("/metadata/shop/tables/users/versions/");

        List<String> tables = new ArrayList<>();
        for (String database : kv.children("/metadata")) {
            kv.children("/metadata/" + database + "/tables").forEach(table -> tables.add(database + "." + table));
        }

        assertThat(tables).containsExactly("shop.orders", "shop.users", "shop-test.users");
    }

    /** Simulates an admin console that browses a tenant's keys one level at a time. */
    @Test
    void console_browsesANamespaceWithFutures() {
        write("team/a", "team/a-b", "team/a/", "team/a/x", "team/a//y", "team0");
        EtcdClient team = etcd.withNamespace("team/").withNamespace("");

        assertThat(team.async().kv().children("").join()).containsExactly("a", "a-b");
        assertThat(team.async().kv().children("a/").join()).containsExactly("", "x");
        assertThat(team.async().kv().children("missing/").join()).isEmpty();
    }

    @Test
    void rootListing_hidesExactlyOnceGuardKeys() {
        kv.exactlyOnce().put("a/1", "");
        write("z");

        assertThat(etcd.withNamespace("").kv().children("")).containsExactly("a", "z");
        assertThat(kv.children("pinwheel/")).isNotEmpty();
    }

    @Test
    void nonUtf8Name_isRejected() {
        kv.put(Put.of(Bytes.of(new byte[] {'a', '/', 'b', '/', -1}), Bytes.utf8("")));

        assertThat(kv.children("a/")).containsExactly("b");
        assertThatThrownBy(() -> kv.children("a/b/")).isInstanceOf(IllegalStateException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void changeBetweenRequests_isWholeOrAbsent(boolean compacts) {
        writeSubtree("p/b/");
        write("p/c");
        Queue<Runnable> stages = new ConcurrentLinkedQueue<>();
        try (EtcdClient reader = V3Clients.builder()
                .endpoints(cluster.endpoints())
                .callbackExecutor(stages::add)
                .build()) {
            CompletableFuture<List<String>> names = reader.async().kv().children("p/");
            await().until(() -> !stages.isEmpty()); // Wait for the first response.
            write("p/a", "p/d");
            if (compacts) {
                etcd.maintenance().compact(kv.put("other", "").header().revision());
            }
            await().pollInterval(Duration.ofMillis(5)).until(() -> {
                Stream.ofNullable(stages.poll()).forEach(Runnable::run);
                return names.isDone();
            });

            assertThat(names.join()).isEqualTo(compacts ? List.of("a", "b", "c", "d") : List.of("b", "c"));
        }
    }

    @Test
    void serverThatAcceptsFewerReads_getsSmallerRequests() {
        writeSubtree("p/a/");
        write("p/b", "p/k", "p/l", "p/z");
        cluster.faults()
                .next(2)
                .matching(Requests.path("/etcdserverpb.KV/Txn"))
                .inject(Fault.status(3, "etcdserver: too many operations in txn request"));

        assertThat(kv.children("p/")).containsExactly("a", "b", "k", "l", "z");
    }
}
