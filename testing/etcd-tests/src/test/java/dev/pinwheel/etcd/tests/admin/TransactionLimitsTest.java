package dev.pinwheel.etcd.tests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the server's {@code --max-txn-ops} setting, not the client, limits the size of a transaction. */
@Tag("real-etcd")
@Tag("more-etcd")
class TransactionLimitsTest {

    @Test
    void serverThatAcceptsMore_appliesThemAll() {
        try (RealEtcd cluster = RealEtcd.startVersion(AdministrationTest.VERSION, 1, "--max-txn-ops=300");
                EtcdClient etcd = AdministrationTest.client(cluster.endpoints()).build()) {
            for (Kv kv : List.of(etcd.kv(), etcd.kv().exactlyOnce())) {
                assertThat(kv.commit(Txn.when().then(puts(299))).results()).hasSize(299);
            }
            assertRefused(etcd.kv(), 301);
            assertRefused(etcd.kv().exactlyOnce(), 300);
        }
    }

    @Test
    void serverThatAcceptsFewer_getsSmallerBatches() {
        try (RealEtcd cluster = RealEtcd.startVersion(AdministrationTest.VERSION, 1, "--max-txn-ops=50");
                EtcdClient etcd = AdministrationTest.client(cluster.endpoints()).build()) {
            assertRefused(etcd.kv(), 51);
            etcd.kv().putAll(List.of(puts(200)));
            etcd.kv().exactlyOnce().putAll(List.of(puts(300)));
            assertThat(etcd.kv().get(Get.prefix("key").countOnly()).count()).isEqualTo(300);
        }
    }

    /** Each recipe fits in as many operations as its longest branch has, so it leaves no room for further checks. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4})
    void serverThatAcceptsVeryFew_stillRunsTheRecipes(int limit) {
        try (RealEtcd cluster = RealEtcd.startVersion(AdministrationTest.VERSION, 1, "--max-txn-ops=" + limit);
                EtcdClient etcd = AdministrationTest.client(cluster.endpoints()).build()) {
            Recipes recipes = Recipes.of(etcd);
            assertHeld(recipes.readWriteLock("rw").acquireWrite());
            if (limit >= 3) {
                assertHeld(recipes.readWriteLock("rw").acquireRead());
                assertHeld(etcd.locks().acquire("plain"));
            }
            if (limit >= 4) {
                assertHeld(recipes.semaphore("slots", 2).acquire());
            }
        }
    }

    private static void assertHeld(Lock lock) {
        try (lock) {
            assertThat(lock.isHeld()).isTrue();
        }
    }

    private static void assertRefused(Kv kv, int operations) {
        assertThatThrownBy(() -> kv.commit(Txn.when().then(puts(operations))))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Reason.TOO_LARGE))
                .hasMessageContaining("raise etcd's --max-txn-ops");
    }

    private static Put[] puts(int count) {
        return IntStream.range(0, count).mapToObj(i -> Put.of("key" + i, "1")).toArray(Put[]::new);
    }
}
