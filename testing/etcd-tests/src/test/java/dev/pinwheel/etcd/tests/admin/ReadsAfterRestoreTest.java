package dev.pinwheel.etcd.tests.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.admin.Auth;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a client accepts a cluster whose revision went back, whichever kind of read it uses (F16.2). The user may
 * read only the keys under "app/", so the client cannot rely on any other key to find the current revision.
 */
@Tag("slow")
class ReadsAfterRestoreTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Get GET = Get.key("app/k");

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void v3_firstReadAfterAWipeOrAMove_succeeds(boolean isMove) {
        Map<String, Predicate<EtcdClient>> reads = new LinkedHashMap<>();
        reads.put("get", etcd -> etcd.kv().get(GET).count() == 0);
        reads.put("joined get", etcd -> etcd.kv().joined().get(GET).count() == 0);
        reads.put("serializable get", etcd -> etcd.kv().get(GET.serializable()).count() == 0);
        reads.put(
                "transaction",
                etcd -> etcd.kv().commit(Txn.when(Condition.missing("app/k"))).succeeded());
        reads.put(
                "serializable transaction",
                etcd -> etcd.kv()
                                .commit(Txn.when().then(GET.serializable()))
                                .get(0)
                                .count()
                        == 0);
        reads.put("transact", etcd -> etcd.kv().transact(txn -> txn.get("app/k").isEmpty()));
        reads.put(
                "lock",
                etcd -> etcd.locks()
                        .tryAcquire("app/lock", Duration.ZERO)
                        .map(ReadsAfterRestoreTest::release)
                        .isPresent());
        List<EtcdClient> clients = new ArrayList<>();
        try (RealEtcd first = RealEtcd.startVersion(AdministrationTest.VERSION, 1);
                RealEtcd second = isMove ? RealEtcd.startVersion(AdministrationTest.VERSION, 1) : null) {
            enableV3Auth(first);
            for (int i = 0; i < reads.size(); i++) {
                clients.add(V3Clients.withDefaultTimes()
                        .endpoints(first.endpoints())
                        .credentials("app", "app")
                        .monotonicReads()
                        .build());
            }
            for (int i = 0; i < 20; i++) {
                clients.forEach(etcd -> etcd.kv().put("app/k", "old"));
            }

            if (isMove) {
                enableV3Auth(second);
                clients.forEach(etcd -> etcd.setEndpoints(second.endpoints()));
            } else {
                wipe(first);
                enableV3Auth(first);
            }

            // The old tokens make requests hang until the clients log in again (K4.9).
            clients.stream().map(ReadsAfterRestoreTest::available).toList().forEach(CompletableFuture::join);
            int next = 0;
            for (Map.Entry<String, Predicate<EtcdClient>> read : reads.entrySet()) {
                EtcdClient etcd = clients.get(next++);
                assertThat(read.getValue().test(etcd)).as(read.getKey()).isTrue();
            }
        } finally {
            clients.forEach(EtcdClient::close);
        }
    }

    @Test
    void v3_mirrorAfterAWipe_loadsTheNewState() {
        try (RealEtcd cluster = RealEtcd.startVersion(AdministrationTest.VERSION, 1);
                EtcdClient etcd = AdministrationTest.client(cluster.endpoints()).build();
                Mirror mirror = etcd.kv().mirror(KeyRange.prefix("app/"))) {
            for (int i = 0; i < 20; i++) {
                mirror.await(etcd.kv().put("app/old", "1").position());
            }

            wipe(cluster);
            try (EtcdClient other =
                    AdministrationTest.client(cluster.endpoints()).build()) {
                other.kv().put("app/new", "1");
            }

            Timeouts.await()
                    .untilAsserted(() -> assertThat(mirror.entries())
                            .extracting(KeyValue::key)
                            .containsExactly("app/new"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void v2_firstReadAfterAWipeOrAMove_succeeds(boolean isMove) {
        try (RealEtcd first = RealEtcd.startWithV2(1);
                RealEtcd second = isMove ? RealEtcd.startWithV2(1) : null;
                EtcdV2Client etcd = v2(first).credentials("app", "app").build()) {
            enableV2Auth(first, 50);
            assertThat(etcd.keys().get("/app/k").node().value()).isEqualTo("50");

            if (isMove) {
                enableV2Auth(second, 1);
                etcd.setEndpoints(second.endpoints());
            } else {
                wipe(first);
                enableV2Auth(first, 1);
            }

            assertThat(etcd.keys().get("/app/k").node().value()).isEqualTo("1");
        }
    }

    private static CompletableFuture<Boolean> available(EtcdClient client) {
        return client.async().call(etcd -> {
            etcd.awaitAvailable(PATIENCE);
            return true;
        });
    }

    private static Lock release(Lock lock) {
        lock.close();
        return lock;
    }

    /** Restarts the only member without its data. Its cluster ID stays the same. */
    private static void wipe(RealEtcd cluster) {
        RealEtcd.Member only = cluster.members().get(0);
        only.kill();
        RealEtcd.delete(cluster.dataOf("m1"));
        only.restart();
        cluster.awaitReady();
    }

    private static void enableV3Auth(RealEtcd cluster) {
        try (EtcdClient setup = AdministrationTest.client(cluster.endpoints()).build()) {
            Auth auth = setup.auth();
            for (String name : List.of("root", "app")) {
                auth.roles().add(name);
                auth.users().add(name, name);
                auth.users().grant(name, name);
            }
            auth.roles().grant("app", PermissionType.READ_WRITE, KeyRange.prefix("app/"));
            auth.enable();
        }
    }

    private static void enableV2Auth(RealEtcd cluster, int writes) {
        try (EtcdV2Client setup = v2(cluster).build()) {
            for (int i = 1; i <= writes; i++) {
                setup.keys().set("/app/k", Integer.toString(i));
            }
            setup.auth().roles().add("guest");
            setup.auth().roles().add("app");
            setup.auth().roles().grant("app", PermissionType.READ, "/app/*");
            setup.auth().users().add("root", "root");
            setup.auth().users().add("app", "app");
            setup.auth().users().grant("app", "app");
            setup.auth().enable();
        }
    }

    private static EtcdV2Client.Builder v2(RealEtcd cluster) {
        return Transports.client().endpoints(cluster.endpoints());
    }
}
