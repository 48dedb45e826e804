package dev.pinwheel.etcd.races;

import static dev.pinwheel.etcd.races.Race.atOnce;
import static dev.pinwheel.etcd.races.Race.expect;
import static dev.pinwheel.etcd.races.Race.explore;

import dev.pinwheel.etcd.internal.callback.ThreadPool;
import dev.pinwheel.etcd.internal.runtime.Caller;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Checks that the client's executors run each task exactly once, however their threads interleave. */
class ExecutorsTest {

    @Test
    void mailbox_withThreeSenders_runsOneTaskAtATime() {
        explore(() -> {
            Mailbox mailbox = new Mailbox(_ -> {});
            int[] count = {0};
            Runnable sender = () -> mailbox.execute(() -> count[0]++);

            atOnce(sender, sender, sender);

            expect(count[0], 3, "tasks");
        });
    }

    @Test
    void caller_taskRacesWithEndOfWork_taskRunsOnce() {
        explore(() -> {
            Caller caller = new Caller(Runnable::run, new StrictRuntime());
            CompletableFuture<String> work = new CompletableFuture<>();
            AtomicInteger runs = new AtomicInteger();
            Thread late = new Thread(() -> caller.execute(runs::incrementAndGet));
            Thread ending = new Thread(() -> work.complete("done"));
            late.start();
            ending.start();

            expect(caller.await(work), "done", "result");

            Race.join(late);
            Race.join(ending);
            expect(runs.get(), 1, "runs");
        });
    }

    @Test
    void caller_workNeedsTask_isWoken() {
        explore(() -> {
            Caller caller = new Caller(Runnable::run, new StrictRuntime());
            CompletableFuture<Thread> work = new CompletableFuture<>();
            Thread sender = new Thread(() -> caller.execute(() -> work.complete(Thread.currentThread())));
            sender.start();

            expect(caller.await(work), Thread.currentThread(), "thread of the task");

            Race.join(sender);
        });
    }

    @Test
    void pool_taskComesWhileThreadGetsIdle_taskRuns() {
        explore(() -> {
            Pool pool = new Pool(1);
            Semaphore done = new Semaphore(0);

            for (int i = 0; i < 2; i++) {
                pool.threads.execute(done::release);
                done.acquireUninterruptibly();
            }

            pool.closeAndJoin();
        });
    }

    @Test
    void pool_firstTaskWaitsForSecond_bothRun() {
        explore(() -> {
            Pool pool = new Pool(2);
            Semaphore second = new Semaphore(0);
            Semaphore done = new Semaphore(0);

            pool.threads.execute(() -> {
                second.acquireUninterruptibly();
                done.release();
            });
            pool.threads.execute(second::release);

            done.acquireUninterruptibly();
            pool.closeAndJoin();
        });
    }

    @Test
    void pool_taskRacesWithClose_taskRunsAndThreadsEnd() {
        explore(() -> {
            Pool pool = new Pool(1);
            Semaphore done = new Semaphore(0);

            pool.threads.execute(done::release);
            pool.threads.close();
            pool.threads.execute(done::release);

            done.acquireUninterruptibly(2);
            pool.closeAndJoin();
        });
    }

    private static final class Pool {
        private final Queue<Thread> started = new ConcurrentLinkedQueue<>();
        private final ThreadPool threads;

        Pool(int most) {
            threads = new ThreadPool(most, this::newThread, new StrictRuntime());
        }

        private Thread newThread(Runnable worker) {
            Thread thread = new Thread(worker);
            started.add(thread);
            return thread;
        }

        void closeAndJoin() {
            threads.close();
            // Avoid the queue's forEach method, because Lincheck cannot switch threads inside it.
            for (Thread thread : started) {
                Race.join(thread);
            }
        }
    }
}
