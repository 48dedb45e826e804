package dev.pinwheel.etcd.tests.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.examples.JoinedCallsExample;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@code joined()} calls, which are batched into transactions, against a real etcd with low request limits and
 * per-key permissions (K8).
 */
@Tag("real-etcd")
@Tag("more-etcd")
class JoinedCallsOnRealEtcdTest {
    private static final int CALLS = 100;

    @AutoClose
    private static RealEtcd etcd;

    private final EtcdClient client = V3Clients.builder()
            .endpoints(etcd.endpoints())
            .credentials("app", "secret")
            .build();

    @BeforeAll
    static void start() {
        etcd = RealEtcd.startVersion(
                V3Clients.VERSION, 1, "--max-txn-ops=20", "--max-request-bytes=50000", "--bcrypt-cost=4");
        try (EtcdClient root = V3Clients.builder().endpoints(etcd.endpoints()).build()) {
            root.auth().roles().add("root");
            root.auth().roles().add("app");
            root.auth().roles().grant("app", PermissionType.READ_WRITE, KeyRange.between("a", "x"));
            for (String user : List.of("root", "app")) {
                root.auth().users().add(user, "secret");
                root.auth().users().grant(user, user);
            }
            root.auth().enable();
        }
    }

    @AfterEach
    void close() {
        client.kv().delete(Delete.range(KeyRange.between("a", "p")));
        client.close();
    }

    @Test
    void example_writesEachKeyWithFewRevisions() {
        repeatUntilJoined("seats/", () -> JoinedCallsExample.freeSeats(client));

        assertThat(revisionsOf("seats/")).hasSize(CALLS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusedPuts_failAlone(boolean isOnce) {
        AsyncKv joined = client.async().kv().joined();
        AsyncKv kv = isOnce ? joined.exactlyOnce() : joined;
        Map<Integer, Put> refused = Map.of(
                30, Put.of("z", "1"),
                50, Put.of("k/lease", "1").withLease(4711),
                70, Put.of("k/large", "v".repeat(60_000)),
                90, Put.keepValue("k/missing"));

        Map<Integer, Throwable> failures = failures(i -> kv.put(refused.getOrDefault(i, Put.of("k/" + i, "1"))));

        assertThat(failures).containsOnlyKeys(refused.keySet());
        assertThat(failures.values())
                .map(RefusedException.class::cast)
                .allMatch(failure -> failure.outcome() == Outcome.NOT_APPLIED)
                .map(RefusedException::reason)
                .containsExactly(Reason.PERMISSION_DENIED, Reason.LEASE_NOT_FOUND, Reason.TOO_LARGE, Reason.NOT_FOUND);
        assertThat(client.kv().get(Get.prefix("k/")).entries())
                .hasSize(CALLS - refused.size())
                .allMatch(entry -> entry.version() == 1);
    }

    @Test
    void refusedGets_failAlone() {
        long first = client.kv().put("key", "old").header().revision();
        client.kv().put("key", "new");
        AsyncKv kv = client.async().kv().joined();
        Map<Integer, Get> gets = Map.of(
                30, Get.key("z"),
                50, Get.key("key").atRevision(first + 100),
                70, Get.key("key").atRevision(first),
                71, Get.key("key").keysOnly(),
                72, Get.key("key"));
        Map<Integer, List<String>> values = Map.of(70, List.of("old"), 71, List.of(""), 72, List.of("new"));

        Map<Integer, Throwable> failures = failures(i -> kv.get(gets.getOrDefault(i, Get.key("k/" + i)))
                .thenAccept(result -> assertThat(result.entries())
                        .map(KeyValue::value)
                        .isEqualTo(values.getOrDefault(i, List.of()))));

        assertThat(failures).containsOnlyKeys(30, 50);
        assertThat(failures.get(30)).hasMessageContaining("get \"z\"").hasMessageContaining("permission denied");
    }

    @Test
    void guardedPuts_afterTheLossOfTheLock_areNotApplied() {
        try (Lock lock = client.locks().acquire("lock")) {
            AsyncKv kv = client.async().kv().joined().guardedBy(lock);
            repeatUntilJoined(
                    "held/",
                    () -> assertThat(failures(i -> kv.put("held/" + i, "1"))).isEmpty());
            client.kv().delete(Delete.prefix("lock/"));

            assertThat(failures(i -> kv.put("k/" + i, "1")).values())
                    .hasSize(CALLS)
                    .hasOnlyElementsOfType(LockLostException.class);
        }
        assertThat(revisionsOf("k/")).isEmpty();
    }

    /**
     * Repeats the puts until some of them share a transaction. Puts are batched only if this thread issues them faster
     * than etcd responds, which may not happen on a busy machine.
     */
    private void repeatUntilJoined(String prefix, Runnable puts) {
        int rounds = 0;
        do {
            puts.run();
        } while (revisionsOf(prefix).stream().distinct().count() == CALLS && ++rounds < 100);
        assertThat(revisionsOf(prefix).stream().distinct()).hasSizeLessThan(CALLS);
    }

    private List<Long> revisionsOf(String prefix) {
        return client.kv().get(Get.prefix(prefix)).entries().stream()
                .map(KeyValue::modRevision)
                .toList();
    }

    /** Runs all calls concurrently, and returns the failures keyed by call index. */
    private static Map<Integer, Throwable> failures(IntFunction<CompletableFuture<?>> call) {
        List<CompletableFuture<?>> calls =
                IntStream.range(0, CALLS).<CompletableFuture<?>>mapToObj(call).toList();
        Map<Integer, Throwable> failures = new TreeMap<>();
        for (int i = 0; i < CALLS; i++) {
            try {
                calls.get(i).join();
            } catch (CompletionException failure) {
                failures.put(i, failure.getCause());
            }
        }
        return failures;
    }
}
