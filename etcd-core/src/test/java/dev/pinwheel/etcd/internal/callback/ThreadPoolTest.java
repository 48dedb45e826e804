package dev.pinwheel.etcd.internal.callback;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The threads that run a client's callbacks (E13). */
class ThreadPoolTest {
    private static final int MOST = 64;

    private final Queue<Thread> started = new ConcurrentLinkedQueue<>();
    private final ThreadPool callbacks = new ThreadPool(MOST, this::newThread, new SystemRuntime());
    private final CountDownLatch end = new CountDownLatch(1);

    private Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "callback");
        thread.setDaemon(true);
        started.add(thread);
        return thread;
    }

    @AfterEach
    void close() {
        end.countDown();
        callbacks.close();
        await().until(() -> started.stream().noneMatch(Thread::isAlive));
    }

    private void block() {
        block(end);
    }

    private static void block(CountDownLatch until) {
        try {
            until.await();
        } catch (InterruptedException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    @Test
    void blockedTasks_holdUpOthersOnlyAtTheLimit() {
        AtomicInteger begun = new AtomicInteger();
        CountDownLatch other = new CountDownLatch(1);
        Runnable blocking = () -> {
            begun.incrementAndGet();
            block();
        };

        IntStream.range(0, MOST - 1).forEach(i -> callbacks.execute(blocking));
        callbacks.execute(other::countDown);
        await().until(() -> begun.get() == MOST - 1 && other.getCount() == 0);
        IntStream.range(0, MOST).forEach(i -> callbacks.execute(blocking));
        await().until(() -> begun.get() == MOST);
        end.countDown();

        await().until(() -> begun.get() == 2 * MOST - 1);
        assertThat(started).hasSize(MOST);
    }

    @Test
    void manyShortTasks_allRun() {
        AtomicInteger done = new AtomicInteger();
        int submitters = 4;
        int rounds = 5_000;
        List<Thread> threads = IntStream.range(0, submitters)
                .mapToObj(i -> new Thread(() -> {
                    for (int round = 0; round < rounds; round++) {
                        callbacks.execute(done::incrementAndGet);
                        if (round % (i + 2) == 0) {
                            LockSupport.parkNanos(1); // Lets threads become idle just when the next task comes.
                        }
                    }
                }))
                .toList();
        threads.forEach(Thread::start);
        await().until(() -> done.get() == submitters * rounds);
    }

    @Test
    void taskAfterClose_runsOnItsOwnThread() {
        Set<Thread> ran = ConcurrentHashMap.newKeySet();
        callbacks.execute(() -> ran.add(Thread.currentThread()));
        await().until(() -> ran.size() == 1);
        callbacks.close();
        await().until(() -> started.stream().noneMatch(Thread::isAlive));

        callbacks.execute(() -> ran.add(Thread.currentThread()));

        await().until(() -> ran.size() == 2);
        assertThat(started).containsExactlyInAnyOrderElementsOf(ran);
    }

    @Test
    void brokenTask_leavesNothingToTheNext() {
        Queue<Boolean> interrupted = new ConcurrentLinkedQueue<>();
        Queue<Throwable> thrown = new ConcurrentLinkedQueue<>();
        IntStream.range(0, MOST - 1).forEach(i -> callbacks.execute(this::block)); // One thread is left.
        callbacks.execute(() -> {
            Thread thread = Thread.currentThread();
            thread.setUncaughtExceptionHandler((where, failure) -> thrown.add(failure));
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
        await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);

        thread.interrupt();
        callbacks.execute(() -> interrupted.add(Thread.currentThread().isInterrupted()));

        await().until(() -> interrupted.size() == 1);
        assertThat(interrupted).containsExactly(false);
    }

    @Test
    void taskWhileAnotherThreadFailsToStart_runsOnTheIdleOne() {
        CountDownLatch isReleased = new CountDownLatch(1);
        CountDownLatch last = new CountDownLatch(1);
        AtomicReference<ThreadPool> tested = new AtomicReference<>();
        ThreadPool few = new ThreadPool(
                MOST,
                task -> started.isEmpty()
                        ? newThread(task)
                        : new Thread(task) {
                            @Override
                            public synchronized void start() {
                                isReleased.countDown();
                                await().until(() -> started.element().getState() == State.TIMED_WAITING);
                                requireNonNull(tested.get()).execute(last::countDown);
                                throw new OutOfMemoryError("unable to create native thread");
                            }
                        },
                new SystemRuntime());
        tested.set(few);
        CountDownLatch begun = new CountDownLatch(1);
        few.execute(() -> {
            begun.countDown();
            block(isReleased);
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
        try (ThreadPool one = new ThreadPool(1, failsOnce, new SystemRuntime())) {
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
                MOST,
                task -> new Thread(task) {
                    @Override
                    public synchronized void start() {
                        throw new OutOfMemoryError("unable to create native thread");
                    }
                },
                new SystemRuntime());
        Queue<Thread> ran = new ConcurrentLinkedQueue<>();
        none.execute(() -> ran.add(Thread.currentThread()));
        none.execute(() -> ran.add(Thread.currentThread()));
        assertThat(ran).containsExactly(Thread.currentThread(), Thread.currentThread());
    }
}
