package dev.pinwheel.etcd.tests.simulation.real;

import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Runs threads one at a time, as the simulation does, so that workloads and the journal don't need locks. Transport
 * threads run concurrently, and hand over their results through {@link #post}.
 */
final class SerialScheduler implements AutoCloseable {
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration MIN_STALL = Duration.ofMillis(10);

    private final ReentrantLock turn = new ReentrantLock(true);

    private final Thread timer = new SystemRuntime().threads("real-timer").newThread(this::keepTime);
    private final PriorityBlockingQueue<Task> tasks =
            new PriorityBlockingQueue<>(64, Comparator.comparingLong(Task::due).thenComparingLong(Task::number));
    private final AtomicLong count = new AtomicLong();
    private final Map<String, Long> pauseEnds = new ConcurrentHashMap<>();
    private final Map<Thread, String> owners = new ConcurrentHashMap<>();
    private final List<Throwable> uncaught = new CopyOnWriteArrayList<>();
    private final NavigableMap<Long, Long> stalls = new TreeMap<>();

    private volatile boolean isClosed;

    private record Task(long due, long number, Runnable work) {}

    SerialScheduler() {
        measureStalls();
        timer.start();
    }

    /** Returns a runtime for an application. Its threads hold the scheduler's lock except while they wait. */
    ClientRuntime runtime(String owner) {
        return new SystemRuntime() {
            @Override
            public ThreadFactory threads(String prefix) {
                ThreadFactory threads = freeThreads(owner, prefix);
                return task -> threads.newThread(() -> run(task));
            }

            @Override
            public ThreadFactory threadsOfCaller(String prefix) {
                return threads(prefix);
            }

            @Override
            public void park(long nanos) {
                outside(() -> super.park(nanos));
            }

            @Override
            public void awaitEnd(CompletableFuture<?> future) {
                outside(() -> super.awaitEnd(future));
            }
        };
    }

    /** Returns a factory for threads that run without the scheduler's lock. */
    ThreadFactory freeThreads(String owner, String prefix) {
        ThreadFactory threads = new SystemRuntime().threads(prefix);
        return task -> {
            Thread thread = threads.newThread(task);
            thread.setUncaughtExceptionHandler((_, failure) -> uncaught.add(failure));
            owners.put(thread, owner);
            return thread;
        };
    }

    /** Runs a task while holding the scheduler's lock. */
    void run(Runnable task) {
        take();
        try {
            task.run();
        } finally {
            turn.unlock();
        }
    }

    /** Runs a blocking task without the scheduler's lock, so that other threads can run. */
    void outside(Runnable blocking) {
        if (!turn.isHeldByCurrentThread()) {
            blocking.run();
            return;
        }
        turn.unlock();
        try {
            blocking.run();
        } finally {
            take();
        }
    }

    void post(Runnable task) {
        after(Duration.ZERO, task);
    }

    void after(Duration delay, Runnable task) {
        tasks.add(new Task(System.nanoTime() + delay.toNanos(), count.incrementAndGet(), task));
        LockSupport.unpark(timer);
    }

    /** Returns a future that completes after a delay, under the scheduler's lock. */
    CompletableFuture<Void> delay(Duration delay) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        after(delay, () -> over.complete(null));
        return over;
    }

    void pause(String owner, Duration time) {
        pauseEnds.merge(owner, System.nanoTime() + time.toNanos(), Math::max);
    }

    /** Runs a task now or, if its application is paused, when the pause ends. */
    void unlessPaused(String owner, Runnable task) {
        long rest = restOfPause(owner);
        if (rest > 0) {
            after(Duration.ofNanos(rest), () -> unlessPaused(owner, task));
        } else {
            task.run();
        }
    }

    /** Returns the names of the application and transport threads that are still alive. */
    List<String> liveThreads() {
        return owners.keySet().stream()
                .filter(Thread::isAlive)
                .map(thread -> owners.get(thread) + " " + thread.getName())
                .toList();
    }

    List<Throwable> uncaught() {
        return List.copyOf(uncaught);
    }

    /** Returns the longest time that a task or thread waited to run during the given recent period. */
    Duration longestStall(Duration lately) {
        return Duration.ofNanos(stalls.tailMap(System.nanoTime() - lately.toNanos()).values().stream()
                .reduce(0L, Math::max));
    }

    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(timer);
    }

    /**
     * Runs the timer loop. It takes the lock once for all due tasks, because locking for each task would make it fall
     * behind on a busy machine.
     */
    private void keepTime() {
        while (!isClosed) {
            long wait = untilNextTask();
            if (wait > 0) {
                LockSupport.parkNanos(wait);
            } else {
                run(this::runDueTasks);
            }
        }
    }

    private void runDueTasks() {
        long start = System.nanoTime();
        while (tasks.element().due() - start <= 0) {
            try {
                tasks.remove().work().run();
            } catch (Throwable failure) {
                uncaught.add(failure);
            }
        }
    }

    /**
     * Returns the nanoseconds until the next task. The queue is never empty, because {@link #measureStalls} reschedules
     * itself.
     */
    private long untilNextTask() {
        return tasks.element().due() - System.nanoTime();
    }

    private void take() {
        String owner = owners.getOrDefault(Thread.currentThread(), "");
        lock();
        while (restOfPause(owner) > 0) {
            turn.unlock();
            boolean wasInterrupted = Thread.interrupted();
            LockSupport.parkNanos(restOfPause(owner));
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
            lock();
        }
    }

    private void lock() {
        long start = System.nanoTime();
        turn.lock();
        stalledSince(start);
    }

    private void stalledSince(long due) {
        long now = System.nanoTime();
        if (now - due > MIN_STALL.toNanos()) {
            stalls.put(now, now - due);
        }
    }

    private long restOfPause(String owner) {
        long now = System.nanoTime();
        return pauseEnds.getOrDefault(owner, now) - now;
    }

    private void measureStalls() {
        long due = System.nanoTime() + TICK.toNanos();
        after(TICK, () -> {
            stalledSince(due);
            measureStalls();
        });
    }
}
