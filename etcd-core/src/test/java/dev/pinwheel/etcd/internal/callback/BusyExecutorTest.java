package dev.pinwheel.etcd.internal.callback;

import static dev.pinwheel.etcd.internal.client.CallbackSubscriber.subscribe;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.internal.client.ScriptedClients;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.SingleThreadExecutor;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import dev.pinwheel.etcd.v3.kv.Get;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that futures complete even if the application's callback executor is blocked or drops tasks (E13). */
class BusyExecutorTest {
    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();

    @AfterEach
    void stop() {
        release.complete(true);
    }

    @Test
    @Tag("slow")
    void busyExecutor_keepsSubscribersButNoFutureAfterItsDeadline() {
        try (SingleThreadExecutor single = new SingleThreadExecutor(runtime(), "mine");
                EtcdClient client = etcd.builder().callbackExecutor(single).build()) {
            single.execute(() -> join(release));
            CompletableFuture<String> end = subscribe(client.async().kv().scan(Get.prefix("a")), () -> {});
            CompletableFuture<?> read =
                    client.withDeadline(ScriptedClients.SHORT).async().kv().get("a");

            assertTakes(1_000, () -> runtime().awaitEnd(read));
            pass(Duration.ofSeconds(40));
            release.complete(true);

            assertThat(join(end)).isEqualTo("mine");
        }
    }

    @Test
    void executorThatDropsItsQueue_afterCloseAllStillEnds() {
        ThreadPoolExecutor single = blockedPool(new LinkedBlockingQueue<>());
        CompletableFuture<?> read;
        CompletableFuture<String> scan;
        try (EtcdClient client = etcd.builder().callbackExecutor(single).build()) {
            etcd.then(_ -> ScriptedTransport.silence());
            read = client.async().kv().get("a");
            scan = subscribe(client.async().kv().scan(Get.prefix("a")), () -> {});
        }
        single.shutdownNow();

        assertTakes(1_000, () -> runtime().awaitEnd(CompletableFuture.allOf(read, scan)));
    }

    @ParameterizedTest
    @CsvSource({"throws, 100", "discards, 1100", "runs on the caller, 100"})
    void fullExecutorAndABlockedStage_deadlineStillFires(String policy, long millis) {
        ThreadPoolExecutor full = blockedPool(new SynchronousQueue<>());
        full.setRejectedExecutionHandler(
                switch (policy) {
                    case "throws" -> new ThreadPoolExecutor.AbortPolicy();
                    case "discards" -> new ThreadPoolExecutor.DiscardPolicy();
                    default -> new ThreadPoolExecutor.CallerRunsPolicy();
                });
        etcd.transport().onAny(_ -> ScriptedTransport.silence());
        try (EtcdClient client = etcd.builder().callbackExecutor(full).build()) {
            AsyncKv hasty = client.withDeadline(ScriptedClients.SHORT).async().kv();
            CompletableFuture<Boolean> isBlocked = new CompletableFuture<>();
            var _ = hasty.put("a", "1").whenComplete((_, _) -> {
                isBlocked.complete(true);
                join(release);
            });
            join(isBlocked);

            assertTakes(
                    millis,
                    () -> assertThatThrownBy(() -> join(hasty.put("a", "1")))
                            .hasCauseInstanceOf(DeadlineExceededException.class));
        } finally {
            full.shutdown();
        }
    }

    /** Returns a pool whose only thread is blocked for the whole test. That thread does not use virtual time. */
    private ThreadPoolExecutor blockedPool(BlockingQueue<Runnable> queue) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(1, 1, 0, SECONDS, queue);
        pool.execute(release::join);
        return pool;
    }
}
