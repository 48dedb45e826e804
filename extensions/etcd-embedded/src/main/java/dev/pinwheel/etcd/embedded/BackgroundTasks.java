package dev.pinwheel.etcd.embedded;

import dev.pinwheel.etcd.embedded.cluster.Scheduler;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.concurrent.TimeUnit;

/** Runs the cluster's background work: expiring keys and leases, holding elections, and stopping removed members. */
final class BackgroundTasks implements Scheduler, AutoCloseable {
    // Matches how often etcd's leader removes expired nodes.
    private static final Duration PERIOD = Duration.ofMillis(500);
    private static final long JOIN_TIMEOUT_MILLIS = 10_000;

    private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();
    private final ScheduledThreadPoolExecutor executor =
            new ScheduledThreadPoolExecutor(1, this::newThread, new DiscardPolicy());

    BackgroundTasks() {
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // close() cancels the tasks.
    public void schedule(Duration delay, Runnable task) {
        executor.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Runs a task twice a second. */
    @SuppressWarnings("FutureReturnValueIgnored") // close() cancels the tasks.
    void repeat(Runnable task) {
        executor.scheduleWithFixedDelay(task, PERIOD.toMillis(), PERIOD.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Runs a task once after a short delay, which gives the member time to respond to the current request first. */
    void soon(Runnable task) {
        schedule(PERIOD, task);
    }

    /** Cancels the pending tasks and waits up to 10 seconds for the thread to exit. */
    @Override
    public void close() {
        executor.shutdown();
        try {
            for (Thread thread : threads) {
                // Join the thread, because awaitTermination() can return before it has exited.
                thread.join(JOIN_TIMEOUT_MILLIS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private Thread newThread(Runnable work) {
        Thread thread =
                Thread.ofPlatform().name("embedded-etcd-background").daemon().unstarted(work);
        threads.add(thread);
        return thread;
    }
}
