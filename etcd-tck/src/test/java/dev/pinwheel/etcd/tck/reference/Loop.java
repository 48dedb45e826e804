package dev.pinwheel.etcd.tck.reference;

import dev.pinwheel.etcd.spi.support.Timeouts;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** The event loop of an HTTP/2 transport. This single thread does all the work except blocking socket I/O. */
final class Loop implements Executor {
    private final ScheduledThreadPoolExecutor thread;

    Loop(ThreadFactory threads) {
        thread = Timeouts.timer(threads);
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    @Override
    public void execute(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException ended) {
            task.run(); // The loop has shut down, so no other thread uses the connections.
        }
    }

    Deadline schedule(Runnable task, Duration delay) {
        Future<?> scheduled = thread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(false);
    }

    /** Stops the thread once its queued tasks have run. */
    void end() {
        execute(thread::shutdown);
    }
}
