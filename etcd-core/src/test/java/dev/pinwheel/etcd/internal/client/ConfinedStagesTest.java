package dev.pinwheel.etcd.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A program can confine its state to the one thread of its executor, also if that is busy for a while (E13). */
@Timeout(60)
@SuppressWarnings("FutureReturnValueIgnored") // The stages report through a field.
class ConfinedStagesTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final Duration BUSY = Duration.ofMillis(1_300);

    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final ExecutorService single = Executors.newSingleThreadExecutor(task -> new Thread(task, "mine"));
    private final EtcdClient client = etcd.builder()
            .callbackExecutor(single)
            .deadline(Duration.ofMinutes(1))
            .build();
    private final Semaphore release = new Semaphore(0);
    private final CompletableFuture<String> thread = new CompletableFuture<>();

    @AfterEach
    void stop() {
        release.release();
        client.close();
        single.shutdownNow();
    }

    @Test
    void executorIsBusyWithOtherWork_stageWaitsForIt() {
        single.execute(this::readAndBlock);

        assertStageWaits();
    }

    @Test
    void callbackBlocksAfterItHasStartedACall_stageWaitsForIt() {
        single.execute(() -> client.async().kv().get("a").thenRun(this::readAndBlock));

        assertStageWaits();
    }

    private void readAndBlock() {
        client.async()
                .kv()
                .get("a")
                .thenRun(() -> thread.complete(Thread.currentThread().getName()));
        release.acquireUninterruptibly();
    }

    private void assertStageWaits() {
        await().atMost(SOON).until(release::hasQueuedThreads);
        await().during(BUSY).atMost(SOON).until(release::hasQueuedThreads);
        release.release();

        assertThat(thread).succeedsWithin(SOON).isEqualTo("mine");
    }
}
