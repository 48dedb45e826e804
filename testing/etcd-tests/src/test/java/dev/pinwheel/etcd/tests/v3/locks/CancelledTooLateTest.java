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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lock whose future was cancelled too late is reported as a leak, but stays held (L10). */
@Tag("slow")
@SuppressWarnings("FutureReturnValueIgnored") // These tests drop futures on purpose.
class CancelledTooLateTest {
    private static final Duration HANG = Duration.ofSeconds(50);
    private static final int LOCKS = 5;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void droppedLocks_areReportedAndStayHeld(boolean isObserved) {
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
                dropLocks(client.async().locks());
                collectUntil(reports, LOCKS - 1);
                // The detector handles leaks in order, so one more report gives any release time to arrive.
                cancelLate(client.async().elections().campaign("dropped/leader", "me"));
                collectUntil(reports, LOCKS);

                assertThat(client.clientStats().locksHeld()).isEqualTo(LOCKS);
                assertThat(client.kv().get(Get.prefix("dropped/")).entries()).hasSize(LOCKS);
            }
        }
    }

    private static void dropLocks(AsyncLocks locks) {
        cancelLate(locks.acquire("dropped/own"));
        cancelLate(locks.tryAcquire("dropped/optional", HANG));
        cancelLate(locks.acquire("dropped/derived").thenApply(lock -> lock));

        CompletableFuture<Lock> acquired = locks.acquire("dropped/stage");
        CompletableFuture<String> neverRuns = acquired.thenApplyAsync(Lock::toString, _ -> {});
        await().until(acquired::isDone);
        neverRuns.completeExceptionally(new TimeoutException());
        assertThat(neverRuns.exceptionally(_ -> "timed out").join()).isEqualTo("timed out");
    }

    private static void cancelLate(CompletableFuture<?> future) {
        await().until(future::isDone);
        assertThat(future.cancel(true)).isFalse();
    }

    private static void collectUntil(Set<String> reports, int count) {
        await().atMost(HANG).pollInterval(Duration.ofMillis(500)).until(() -> {
            System.gc();
            return reports.size() == count;
        });
    }
}
