package dev.pinwheel.etcd.tests.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.migrate.MigrationException;
import dev.pinwheel.etcd.migrate.MigrationPlan;
import dev.pinwheel.etcd.migrate.V2Migration;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.recipes.Worker;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lease.Session;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Today's recipes, sessions and migration respect the keys that a released version has stored, and write the same. */
class StoredFormatTest {
    /** Has a line for each key, in the order of creation. */
    private static final Path RELEASED = Path.of("src/test/resources/released/stored-4c6ecfa6.txt");

    private static final Duration DAY = Duration.ofDays(1);

    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
    private final EtcdClient etcd = Timeouts.forSlowMachine(EtcdClient.builder())
            .transport("jdk")
            .endpoints(cluster.endpoints())
            .build();
    private final EtcdV2Client v2 = Timeouts.forSlowMachine(EtcdV2Client.builder())
            .transport("okhttp")
            .endpoints(cluster.endpoints())
            .build();
    private final Recipes recipes = Recipes.of(etcd).withTtl(DAY);
    private final MigrationPlan migration =
            V2Migration.from(v2, "/app").to(etcd).toPrefix("migrated/");

    private record Entry(String key, String lease, String value) {
        static Entry parse(String line) {
            String[] parts = line.split(" \\| ", 3);
            String value = parts[2].substring(1, parts[2].length() - 1);
            return new Entry(parts[0], parts[1], value.replace("\\n", "\n"));
        }

        static Entry of(KeyValue stored) {
            String lease = stored.leaseId() == 0 ? "none" : Long.toHexString(stored.leaseId());
            return new Entry(stored.key(), lease, stored.value());
        }

        boolean hasLease() {
            return !lease.equals("none");
        }

        /** Replaces the parts that differ from run to run. */
        Entry masked() {
            String text =
                    value.replaceAll("^\\d+@.*", "PROCESS").replaceAll("(?m)^(cluster|index|owner|write)=.+", "$1=");
            return hasLease() ? new Entry(key.replace(lease, "LEASE"), "LEASE", text) : new Entry(key, lease, text);
        }
    }

    @AfterEach
    void close() {
        v2.close();
        etcd.close();
        cluster.close();
    }

    @Test
    void sameSteps_writeTheReleasedKeys() throws Exception {
        Session session = etcd.leases().openSession(DAY);
        try (session;
                AutoCloseable _ = session.register(Put.of("session/registered", "10.0.0.7:8080"));
                Lock _ = session.claim(Put.of("session/claimed", "broker 7"))) {
            leaveFence(session);
            migrate();
            recipes.reentrantLock("reentrant").lock();
            recipes.sequence("sequence", 1000).next();
            try (Lock _ = recipes.readWriteLock("shared").acquireRead();
                    Lock _ = recipes.readWriteLock("alone").acquireWrite();
                    Lock _ = recipes.semaphore("permits", 1).acquire();
                    Worker _ = recipes.shards("shards", 2, _ -> new CountDownLatch(1).await())) {
                Future<?> waiter =
                        etcd.async().call(_ -> recipes.semaphore("permits", 1).acquire());

                assertThatKeysBecome(released());

                waiter.cancel(true);
            }
        }
    }

    @Test
    void recipes_respectTheReleasedKeys() throws Exception {
        load();

        assertThat(recipes.reentrantLock("reentrant").tryLock()).isFalse();
        assertThat(recipes.readWriteLock("shared").tryAcquireWrite(Duration.ZERO))
                .isEmpty();
        assertThat(recipes.readWriteLock("shared").tryAcquireRead(Duration.ZERO))
                .isPresent();
        assertThat(recipes.readWriteLock("alone").tryAcquireRead(Duration.ZERO)).isEmpty();
        assertThat(recipes.semaphore("permits", 2).tryAcquire(Duration.ZERO))
                .as("the second permit is for the stored waiter")
                .isEmpty();
        assertThat(recipes.semaphore("permits", 3).acquire().number()).isEqualTo(2);
        assertThat(recipes.sequence("sequence", 1).next()).isEqualTo(1001);
        CompletableFuture<Integer> shard = new CompletableFuture<>();
        try (Worker _ = recipes.shards("shards", 2, own -> shard.complete(own.number()))) {
            etcd.kv().delete("shards/owners/1"); // The stored worker hands it over.
            assertThat(shard.get()).isEqualTo(1);
        }
    }

    @Test
    void session_respectsTheReleasedKeys() throws IOException {
        load();

        try (Session session = etcd.leases().openSession(DAY)) {
            assertThat(session.tryClaim(Put.of("session/claimed", "broker 8"), Duration.ZERO))
                    .isEmpty();
        }
        assertThat(etcd.kv().scan(Get.range(KeyRange.all())).stream().map(KeyValue::key))
                .contains("session/claimed", "session/registered")
                .as("a scan leaves out the fence")
                .noneMatch(key -> key.matches("pinwheel/\\p{XDigit}+/3"));
    }

    @Test
    void migration_continuesFromTheReleasedState() throws Exception {
        load();
        List.of("1", "2", "3", "blue").forEach(color -> v2.keys().set("/app/color", color));

        try (V2Migration copy = migration.start()) {
            copy.awaitCaughtUp(Timeouts.LONG);
        }

        assertThat(etcd.kv().get(Get.prefix("migrated/")).entries())
                .map(KeyValue::value)
                .containsExactly("blue", "stays");
    }

    @Test
    void migration_noticesAChangeSinceTheReleasedState() throws IOException {
        load();
        List.of("1", "2", "3", "blue").forEach(color -> v2.keys().set("/app/color", color));
        etcd.kv().put("migrated/color", "green");

        assertThatThrownBy(() -> {
                    try (V2Migration copy = migration.start()) {
                        copy.awaitCaughtUp(Timeouts.LONG);
                    }
                })
                .isInstanceOf(MigrationException.class)
                .hasMessageContaining("another program has changed keys");
    }

    /** Closes a key after a write without a response. */
    private void leaveFence(Session session) {
        cluster.faults().next(1).matching(Requests.path("/etcdserverpb.KV/Txn")).inject(Fault.resetAfterApplying());
        session.register(Put.of("session/closed", "gone")).close();
    }

    private void migrate() throws InterruptedException {
        v2.keys().set("/app/color", "red");
        etcd.kv().put("migrated/of-another-program", "stays");
        try (V2Migration copy = migration.overwrite().start()) {
            copy.awaitCaughtUp(Timeouts.LONG);
        }
    }

    private void assertThatKeysBecome(List<Entry> expected) {
        await().pollInterval(Duration.ofMillis(10))
                .atMost(Timeouts.LONG)
                .untilAsserted(() -> assertThat(
                                etcd.kv().get(Get.range(KeyRange.all())).entries())
                        .map(stored -> Entry.of(stored).masked())
                        .containsExactlyInAnyOrderElementsOf(
                                expected.stream().map(Entry::masked).toList()));
    }

    /** Stores the released keys, with the ids of this cluster and of new leases. */
    private void load() throws IOException {
        String clusterId = v2.keys().get("/").clusterId();
        Map<String, Lease> leases = new HashMap<>();
        for (Entry entry : released()) {
            if (entry.hasLease()) {
                Lease lease =
                        leases.computeIfAbsent(entry.lease(), _ -> etcd.leases().grant(DAY));
                String key = entry.key().replace(entry.lease(), Long.toHexString(lease.id()));
                etcd.kv().put(Put.of(key, entry.value()).withLease(lease));
            } else {
                etcd.kv().put(entry.key(), entry.value().replaceFirst("cluster=.+", "cluster=" + clusterId));
            }
        }
    }

    private static List<Entry> released() throws IOException {
        return Files.readAllLines(RELEASED).stream().map(Entry::parse).toList();
    }
}
