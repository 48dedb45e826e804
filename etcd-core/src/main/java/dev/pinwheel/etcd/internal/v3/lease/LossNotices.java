package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.internal.callback.ThreadPool;
import dev.pinwheel.etcd.internal.observe.ClientEvents;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Runs what the application wants to do when a lease or a lock is lost. This must not wait for other callbacks, so it
 * has threads of its own, which end when they are idle (E13). Thread-safe.
 */
public final class LossNotices implements AutoCloseable {
    /** Each key of a session can have an action, and each action can block. A later one waits for a thread. */
    private static final int MAX_THREADS = 1_024;

    private final ClientEvents events;
    private final ThreadPool threads;
    private volatile boolean isClosed;

    /** Has no thread until there is a notice. */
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
