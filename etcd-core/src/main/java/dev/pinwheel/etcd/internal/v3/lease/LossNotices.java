package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.internal.engine.ClientEvents;
import dev.pinwheel.etcd.internal.engine.Futures;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs what the application wants to do when a lease or a lock is lost. This must not wait for other callbacks, so it
 * has threads of its own, which end when they are idle (E13). Thread-safe.
 */
public final class LossNotices implements AutoCloseable {
    private static final int MOST_THREADS = 64;
    private static final Duration IDLE = Duration.ofSeconds(5);

    private final ClientEvents events;
    private final ThreadPoolExecutor threads;

    /** Has no thread until there is a notice. */
    public LossNotices(ClientEvents events) {
        this.events = events;
        this.threads = new ThreadPoolExecutor(
                MOST_THREADS,
                MOST_THREADS,
                IDLE.toMillis(),
                TimeUnit.MILLISECONDS,
                new LinkedBlockingQueue<>(),
                task -> {
                    Thread thread = new Thread(task, "etcd-loss-notice");
                    thread.setDaemon(true);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
    }

    void run(Runnable notice) {
        try {
            threads.execute(() -> Futures.guard(notice, events::callbackFailed));
        } catch (RejectedExecutionException closed) {
            // Nothing is lost by the closing of the client.
        } catch (Throwable noThread) {
            events.callbackFailed(noThread); // The other notices must still be tried.
        }
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
