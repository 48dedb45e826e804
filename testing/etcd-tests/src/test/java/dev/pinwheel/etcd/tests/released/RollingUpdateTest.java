package dev.pinwheel.etcd.tests.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.lease.Leases;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients of released versions, which the test builds from git's history, share their data with today's client. */
@Tag("real-etcd")
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class RollingUpdateTest {
    private static final List<String> FREE_WHILE_HELD = List.of("second reader", "second permit");

    /** How many keys {@link RollingRecipes#hold} writes. */
    private static final int HELD = 6;

    @TempDir
    private Path dir;

    @Test
    void b7d5b806_sharesLockElectionAndRegistration() throws IOException, InterruptedException {
        try (RealEtcd cluster = RealEtcd.startVersion(EtcdVersions.V3, 1)) {
            ReleasedBuild released = ReleasedBuild.compile("b7d5b806", dir, Timeouts.class, RollingUpdate.class);

            shareLockElectionAndRegistration(released, cluster.endpoints()[0]);
        }
    }

    @Test
    void commit4c6ecfa6_alsoSharesRecipesAndSessions() throws IOException, InterruptedException {
        try (RealEtcd cluster = RealEtcd.startVersion(EtcdVersions.V3, 1)) {
            ReleasedBuild released =
                    ReleasedBuild.compile("4c6ecfa6", dir, Timeouts.class, RollingUpdate.class, RollingRecipes.class);

            shareLockElectionAndRegistration(released, cluster.endpoints()[0]);
            shareRecipesAndSessions(released, cluster.endpoints()[0]);
        }
    }

    private static void shareLockElectionAndRegistration(ReleasedBuild released, String endpoint)
            throws IOException, InterruptedException {
        Process old = released.start(RollingUpdate.class, endpoint, "old");
        try (EtcdClient etcd = RollingUpdate.connect(endpoint);
                BufferedReader output = old.inputReader(UTF_8)) {
            assertThat(output.readLine()).isEqualTo("registered");
            RollingUpdate.work(etcd, "new");
            assertThat(output.readLine()).isEqualTo("done");
            try (Leases.Registration registration = RollingUpdate.register(etcd, "new")) {
                stop(old);

                assertThat(value(etcd, RollingUpdate.REGISTERED)).isEqualTo("new");
                registration.update("newer");
                assertThat(value(etcd, RollingUpdate.REGISTERED)).isEqualTo("newer");
            }
            assertThat(value(etcd, RollingUpdate.COUNTER)).isEqualTo(Integer.toString(2 * RollingUpdate.ROUNDS));
        } finally {
            old.destroyForcibly();
        }
    }

    private static void shareRecipesAndSessions(ReleasedBuild released, String endpoint)
            throws IOException, InterruptedException {
        try (EtcdClient etcd = RollingUpdate.connect(endpoint);
                RollingRecipes instance = new RollingRecipes(etcd)) {
            instance.hold("new/");
            assertThat(instance.nextNumber()).isEqualTo(1);
            awaitShards(etcd, instance, RollingRecipes.SHARDS);

            Process old = released.start(RollingRecipes.class, endpoint);
            try (BufferedReader output = old.inputReader(UTF_8)) {
                assertThat(output.readLine()).isEqualTo(FREE_WHILE_HELD.toString());
                assertThat(instance.findFree("old/")).isEqualTo(FREE_WHILE_HELD);
                assertThat(output.readLine()).isEqualTo("11");
                assertThat(instance.nextNumber()).isEqualTo(21);
                awaitShards(etcd, instance, RollingRecipes.SHARDS / 2);

                List<CompletableFuture<Void>> waits = instance.waitsFor("old/").stream()
                        .map(wait -> CompletableFuture.runAsync(wait, task -> new Thread(task).start()))
                        .toList();
                await().until(() -> etcd.kv().get(Get.prefix("old/")).entries().size() == HELD + waits.size());
                assertThat(waits).noneMatch(CompletableFuture::isDone);
                stop(old);
                waits.forEach(CompletableFuture::join);
            } finally {
                old.destroyForcibly();
            }

            assertThat(instance.findFree("old/")).hasSize(8);
            awaitShards(etcd, instance, RollingRecipes.SHARDS);
        }
    }

    /** Waits until every shard has an owner, and today's instance has this many. */
    private static void awaitShards(EtcdClient etcd, RollingRecipes instance, int count) {
        await().atMost(Timeouts.LONG.dividedBy(2)).untilAsserted(() -> {
            assertThat(instance.shards).hasSize(count);
            List<KeyValue> owners = etcd.kv().get(Get.prefix("shards/owners/")).entries();
            assertThat(owners).hasSize(RollingRecipes.SHARDS);
            assertThat(owners.stream().map(KeyValue::leaseId).distinct()).hasSize(RollingRecipes.SHARDS / count);
        });
    }

    private static void stop(Process old) throws IOException, InterruptedException {
        old.getOutputStream().close();
        assertThat(old.waitFor()).isZero();
    }

    private static String value(EtcdClient etcd, String key) {
        return etcd.kv().get(key).map(KeyValue::value).orElseThrow();
    }
}
