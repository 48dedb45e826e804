package dev.pinwheel.etcd.internal.callback;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Submits tasks concurrently from real threads to expose races in the pool (E13). */
class ThreadPoolRaceTest {

    @Test
    void manyShortTasks_allRun() throws InterruptedException {
        ClientRuntime real = new SystemRuntime();
        ThreadPool pool = new ThreadPool(64, real.threads("callback"), real);
        int submitters = 4;
        int rounds = 5_000;
        CountDownLatch left = new CountDownLatch(submitters * rounds);
        List<Thread> threads = IntStream.range(0, submitters)
                .mapToObj(i -> new Thread(() -> {
                    for (int round = 0; round < rounds; round++) {
                        pool.execute(left::countDown);
                        if (round % (i + 2) == 0) {
                            // Pause briefly, so that workers go idle just as the next task arrives.
                            LockSupport.parkNanos(1);
                        }
                    }
                }))
                .toList();
        try (pool) {
            threads.forEach(Thread::start);

            assertThat(left.await(60, SECONDS)).isTrue();
        }
    }
}
