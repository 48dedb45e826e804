package dev.pinwheel.etcd.transport.okhttp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class LockFreePoolTest {
    private static final Duration FOREVER = Duration.ofDays(1);

    private final List<Thread> threads = new CopyOnWriteArrayList<>();

    private LockFreePool pool(Duration maxIdle) {
        return new LockFreePool(
                task -> {
                    Thread thread = new Thread(task, "pool-test");
                    thread.setDaemon(true);
                    threads.add(thread);
                    return thread;
                },
                maxIdle);
    }

    private void awaitIdle(int index) {
        await().until(() -> threads.get(index).getState() == Thread.State.TIMED_WAITING);
    }

    @Test
    void idleThread_isReused_withoutThePreviousTasksInterrupt() {
        try (LockFreePool pool = pool(FOREVER)) {
            pool.execute(() -> Thread.currentThread().interrupt());
            awaitIdle(0);

            assertThat(CompletableFuture.supplyAsync(Thread::interrupted, pool))
                    .succeedsWithin(OkHttpFixtures.LONG_TIMEOUT)
                    .isEqualTo(false);
            assertThat(threads).hasSize(1);
        }
    }

    @Test
    void taskThatArrivesAsAThreadRetires_runs_andAllThreadsEnd() {
        try (LockFreePool pool = pool(Duration.ofNanos(1_000))) {
            for (int i = 0; i < 2_000; i++) {
                assertThat(CompletableFuture.runAsync(() -> {}, pool)).succeedsWithin(OkHttpFixtures.LONG_TIMEOUT);
            }

            await().until(() -> threads.stream().noneMatch(Thread::isAlive));
        }
    }

    @Test
    void close_endsIdleThreads_andBusyOnesAfterTheirTask() {
        LockFreePool pool = pool(FOREVER);
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        CompletableFuture<Boolean> busy = CompletableFuture.supplyAsync(release::join, pool);
        pool.execute(() -> {});
        awaitIdle(1);

        pool.close();

        assertThatExceptionOfType(RejectedExecutionException.class).isThrownBy(() -> pool.execute(() -> {}));
        await().until(() -> !threads.get(1).isAlive());
        release.complete(true);
        assertThat(busy).succeedsWithin(OkHttpFixtures.LONG_TIMEOUT);
        await().until(() -> !threads.get(0).isAlive());
    }
}
