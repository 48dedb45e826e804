package dev.pinwheel.etcd.tests.v3.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.AsyncEtcdClient.AsyncLocks;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leak detector releases a lock only if the application has given up on it and has never used it (L10.1). */
@Tag("slow")
@SuppressWarnings("FutureReturnValueIgnored") // These tests drop futures on purpose.
class CancelledTooLateTest {
    private static final Duration HANG = Duration.ofSeconds(50);
    private static final int UNWANTED = 4;
    private static final int WANTED = 11;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void droppedLocks_areReleasedOnlyIfCancelledAndUnused(boolean isObserved) {
        Set<String> reports = ConcurrentHashMap.newKeySet();
        ClientListener listener = new ClientListener() {
            @Override
            public void notClosed(String what, Throwable openedHere) {
                reports.add(what);
            }
        };
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(1)) {
            EtcdClient.Builder builder =
                    V3Clients.builder().endpoints(etcd.endpoints()).listener(listener);
            try (EtcdClient client = (isObserved ? builder.observer(_ -> _ -> {}) : builder).build()) {
                CompletableFuture<Lock> reachable =
                        cancelLate(client.async().locks().acquire("reachable"));
                dropWanted(client);
                collectUntil(reports, WANTED);
                dropUnwanted(client.async().locks());
                collectUntil(reports, WANTED + UNWANTED);

                await().atMost(HANG)
                        .untilAsserted(
                                () -> assertThat(keys(client, "unwanted/")).isEmpty());
                assertThat(keys(client, "wanted/")).hasSize(WANTED);
                assertThat(reachable.join().isHeld()).isTrue();
            }
        }
    }

    private static void dropUnwanted(AsyncLocks locks) {
        cancelLate(locks.acquire("unwanted/own"));
        cancelLate(locks.tryAcquire("unwanted/optional", HANG));
        cancelLate(locks.acquire("unwanted/derived").thenApply(lock -> lock));

        CompletableFuture<Lock> acquired = locks.acquire("unwanted/stage");
        CompletableFuture<String> neverRuns = acquired.thenApplyAsync(Lock::toString, _ -> {});
        await().until(acquired::isDone);
        neverRuns.completeExceptionally(new TimeoutException());
        assertThat(neverRuns.exceptionally(_ -> "timed out").join()).isEqualTo("timed out");
    }

    private static void dropWanted(EtcdClient client) {
        AsyncLocks locks = client.async().locks();
        Map<String, Function<Lock, Object>> uses = Map.of(
                "token", Lock::fencingToken,
                "lease", Lock::attachableLeaseId,
                "held", Lock::isHeld,
                "text", Lock::toString,
                "guard", lock -> client.kv().guardedBy(lock));
        uses.forEach((name, use) -> cancelLate(locks.acquire("wanted/" + name).thenApply(use)));

        cancelLate(locks.acquire("wanted/joined")).join();
        cancelLate(locks.tryAcquire("wanted/optional", HANG)).join();
        cancelLate(locks.tryAcquire("wanted/derived", HANG).thenApply(Optional::orElseThrow))
                .join();
        cancelLate(locks.acquire("wanted/copy").copy());
        cancelLate(client.async().elections().campaign("wanted/leader", "me"));
        CompletableFuture<Lock> notCancelled = locks.acquire("wanted/not-cancelled");
        await().until(notCancelled::isDone);
    }

    private static <T> CompletableFuture<T> cancelLate(CompletableFuture<T> future) {
        await().until(future::isDone);
        assertThat(future.cancel(true)).isFalse();
        return future;
    }

    private static void collectUntil(Set<String> reports, int count) {
        await().atMost(HANG).pollInterval(Duration.ofMillis(500)).until(() -> {
            System.gc();
            return reports.size() == count;
        });
    }

    private static List<?> keys(EtcdClient client, String prefix) {
        return client.kv().get(Get.prefix(prefix)).entries();
    }
}
