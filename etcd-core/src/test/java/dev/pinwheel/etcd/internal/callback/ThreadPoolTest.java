package dev.pinwheel.etcd.internal.callback;

import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.otherThreads;
import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static dev.pinwheel.etcd.internal.client.VirtualTime.settle;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the thread pool that runs a client's callbacks (E13). */
class ThreadPoolTest {
    private static final int MAX_THREADS = 64;

    private final Queue<Thread> started = new ConcurrentLinkedQueue<>();
    private final ThreadPool callbacks = new ThreadPool(MAX_THREADS, this::newThread, runtime());
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();

    private Thread newThread(Runnable task) {
        Thread thread = runtime().threads("callback").newThread(task);
        started.add(thread);
        return thread;
    }

    @AfterEach
    void close() {
        end.complete(true);
        callbacks.close();
        assertThat(otherThreads()).isEmpty();
    }

    private void block() {
        join(end);
    }

    @Test
    void blockedTasks_holdUpOthersOnlyAtTheLimit() {
        AtomicInteger begun = new AtomicInteger();
        CountDownLatch other = new CountDownLatch(1);
        Runnable blocking = () -> {
            begun.incrementAndGet();
            block();
        };

        IntStream.range(0, MAX_THREADS - 1).forEach(_ -> callbacks.execute(blocking));
        callbacks.execute(other::countDown);
        await().until(() -> begun.get() == MAX_THREADS - 1 && other.getCount() == 0);
        IntStream.range(0, MAX_THREADS).forEach(_ -> callbacks.execute(blocking));
        await().until(() -> begun.get() == MAX_THREADS);
        end.complete(true);

        await().until(() -> begun.get() == 2 * MAX_THREADS - 1);
        assertThat(started).hasSize(MAX_THREADS);
    }

    @Test
    void taskAfterClose_runsOnItsOwnThread() {
        Set<Thread> ran = ConcurrentHashMap.newKeySet();
        callbacks.execute(() -> ran.add(Thread.currentThread()));
        await().until(() -> ran.size() == 1);
        callbacks.close();
        assertThat(otherThreads()).isEmpty();

        callbacks.execute(() -> ran.add(Thread.currentThread()));

        await().until(() -> ran.size() == 2);
        assertThat(started).containsExactlyInAnyOrderElementsOf(ran);
    }

    @Test
    void brokenTask_leavesNothingToTheNext() {
        Queue<Boolean> interrupted = new ConcurrentLinkedQueue<>();
        Queue<Throwable> thrown = new ConcurrentLinkedQueue<>();
        IntStream.range(0, MAX_THREADS - 1).forEach(_ -> callbacks.execute(this::block)); // Block all but one thread.
        callbacks.execute(() -> {
            Thread thread = Thread.currentThread();
            thread.setUncaughtExceptionHandler((_, failure) -> thrown.add(failure));
            callbacks.execute(() -> interrupted.add(Thread.currentThread().isInterrupted()));
            thread.interrupt();
            throw new IllegalStateException("broken");
        });
        await().until(() -> interrupted.size() == 1);
        assertThat(interrupted).containsExactly(false);
        assertThat(thrown).extracting(Throwable::getMessage).containsExactly("broken");
    }

    @Test
    void idleThreadIsInterrupted_theNextTaskIsNot() {
        Queue<Boolean> interrupted = new ConcurrentLinkedQueue<>();
        callbacks.execute(() -> {});
        Thread thread = started.element();
        settle();

        thread.interrupt();
        callbacks.execute(() -> interrupted.add(Thread.currentThread().isInterrupted()));

        await().until(() -> interrupted.size() == 1);
        assertThat(interrupted).containsExactly(false);
    }

    @Test
    void taskWhileAnotherThreadFailsToStart_runsOnTheIdleOne() {
        CompletableFuture<Boolean> isReleased = new CompletableFuture<>();
        CountDownLatch last = new CountDownLatch(1);
        AtomicReference<ThreadPool> tested = new AtomicReference<>();
        ThreadPool few = new ThreadPool(
                MAX_THREADS,
                task -> started.isEmpty()
                        ? newThread(task)
                        : new Thread(task) {
                            @Override
                            public synchronized void start() {
                                isReleased.complete(true);
                                settle();
                                requireNonNull(tested.get()).execute(last::countDown);
                                throw new OutOfMemoryError("unable to create native thread");
                            }
                        },
                runtime());
        tested.set(few);
        CountDownLatch begun = new CountDownLatch(1);
        few.execute(() -> {
            begun.countDown();
            join(isReleased);
        });
        await().until(() -> begun.getCount() == 0);
        few.execute(() -> {});
        await().until(() -> last.getCount() == 0);
        few.close();
    }

    @Test
    void threadCannotBeCreatedOnce_poolGoesOn() {
        AtomicInteger created = new AtomicInteger();
        ThreadFactory failsOnce = task -> {
            if (created.getAndIncrement() == 0) {
                throw new OutOfMemoryError("Java heap space");
            }
            return newThread(task);
        };
        try (ThreadPool one = new ThreadPool(1, failsOnce, runtime())) {
            Queue<Thread> ran = new ConcurrentLinkedQueue<>();

            assertThatCode(() -> one.execute(() -> ran.add(Thread.currentThread())))
                    .doesNotThrowAnyException();
            one.execute(() -> ran.add(Thread.currentThread()));

            await().until(() -> ran.size() == 2);
            assertThat(ran).containsExactly(Thread.currentThread(), started.element());
        }
    }

    @Test
    void processWithoutThreads_runsTheTaskOnTheCaller() {
        ThreadPool none = new ThreadPool(
                MAX_THREADS,
                task -> new Thread(task) {
                    @Override
                    public synchronized void start() {
                        throw new OutOfMemoryError("unable to create native thread");
                    }
                },
                runtime());
        Queue<Thread> ran = new ConcurrentLinkedQueue<>();
        none.execute(() -> ran.add(Thread.currentThread()));
        none.execute(() -> ran.add(Thread.currentThread()));
        assertThat(ran).containsExactly(Thread.currentThread(), Thread.currentThread());
    }
}
