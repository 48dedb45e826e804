package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.internal.callback.ThreadPool;
import dev.pinwheel.etcd.internal.observe.ClientEvents;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Runs the application's actions for a lost lease or lock. They get their own threads, so that other callbacks cannot
 * delay them (E13). Idle threads end. Thread-safe.
 */
public final class LossNotices implements AutoCloseable {
    /** The limit is high, because each key of a session can have an action that blocks. Further actions queue. */
    private static final int MAX_THREADS = 1_024;

    private final ClientEvents events;
    private final ThreadPool threads;
    private volatile boolean isClosed;

    /** Starts no thread until the first notice. */
    public LossNotices(ClientEvents events, ClientRuntime runtime) {
        this.events = events;
        this.threads = new ThreadPool(MAX_THREADS, runtime.threads("etcd-loss-notice"), runtime);
    }

    /** Runs an action after a loss, unless the application has closed its lock or lease before the action begins. */
    public void after(CompletableFuture<?> loss, BooleanSupplier isHandleClosed, Runnable action) {
        Runnable notice = () -> {
            if (!isHandleClosed.getAsBoolean()) {
                action.run();
            }
        };
        Futures.onSuccess(loss, reason -> run(notice));
    }

    /** Runs a notice now, on another thread. */
    public void run(Runnable notice) {
        if (isClosed) {
            return; // The application has closed the client itself, and needs no notice of that.
        }
        try {
            threads.execute(() -> Futures.guard(notice, events::callbackFailed));
        } catch (Throwable noThread) {
            events.callbackFailed(noThread); // The other notices must still be tried.
        }
    }

    @Override
    public void close() {
        isClosed = true;
        threads.close();
    }
}
