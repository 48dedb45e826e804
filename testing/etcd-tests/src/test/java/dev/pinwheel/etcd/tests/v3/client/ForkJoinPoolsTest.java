package dev.pinwheel.etcd.tests.v3.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests blocking calls in a single-threaded ForkJoinPool, such as the common pool on a two-core machine. */
class ForkJoinPoolsTest {
    private final EmbeddedEtcd etcd = EmbeddedEtcd.start(1);
    private final EtcdClient client =
            V3Clients.builder().endpoints(etcd.endpoints()).build();
    private ForkJoinPool pool = new ForkJoinPool(1);

    @AfterEach
    void close() {
        pool.shutdownNow();
        client.close();
        etcd.close();
    }

    @Test
    void watcherWaits_aLaterTaskCanWriteTheKey() throws Exception {
        try (var watcher = client.kv().watch(KeyRange.key("a"))) {
            Future<?> event = begin(watcher::next);

            pool.execute(() -> client.kv().put("a", "1"));

            assertThat(event.get(10, SECONDS)).isNotNull();
        }
    }

    @Test
    void contenderWaits_aLaterTaskCanReleaseTheLock() throws Exception {
        var held = client.locks().acquire("a");
        Future<Boolean> next = begin(this::acquire);

        pool.execute(held::close);

        assertThat(next.get(10, SECONDS)).isTrue();
    }

    @Test
    void poolCannotGrow_theCallStillWaits() throws Exception {
        pool = new ForkJoinPool(
                1, ForkJoinPool.defaultForkJoinWorkerThreadFactory, null, false, 1, 1, 1, null, 1, SECONDS);
        var held = client.locks().acquire("a");
        CompletableFuture<Thread> worker = new CompletableFuture<>();
        Future<Boolean> next = begin(() -> worker.complete(Thread.currentThread()) && acquire());
        Thread thread = worker.join();
        // Wait until the call has asked the pool for a spare thread. Before that, it parks with a timeout, so its state
        // is TIMED_WAITING rather than WAITING.
        await().until(() -> next.isDone()
                || (client.clientStats().locksWaiting() == 1 && thread.getState() == Thread.State.WAITING));

        held.close();

        assertThat(next.get(10, SECONDS)).isTrue();
    }

    private boolean acquire() {
        try (var lock = client.locks().acquire("a")) {
            return lock.isHeld();
        }
    }

    /**
     * Submits a task and waits until it occupies the pool's thread. Returns a plain FutureTask, because waiting on a
     * ForkJoinTask could run pool tasks on the test thread.
     */
    private <T> Future<T> begin(Callable<T> task) throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        FutureTask<T> future = new FutureTask<>(() -> {
            begun.countDown();
            return task.call();
        });
        pool.execute(future);
        begun.await();
        return future;
    }
}
