package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.internal.callback.ThreadPool;
import dev.pinwheel.etcd.internal.observe.ClientEvents;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.runtime.VitalTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs the application's callbacks for a lost lease or lock. They have a dedicated thread pool, so that other callbacks
 * cannot delay them (E13). Idle threads exit. Thread-safe.
 */
public final class LossNotices implements AutoCloseable {
    /**
     * The limit is high because every key in a session can have a blocking callback. Additional callbacks are queued.
     */
    private static final int MAX_THREADS = 1_024;

    private final ClientEvents events;
    private final ThreadPool threads;
    private volatile boolean isClosed;

    /** Creates the pool. Threads are started on demand. */
    public LossNotices(ClientEvents events, ClientRuntime runtime) {
        this.events = events;
        this.threads = new ThreadPool(MAX_THREADS, runtime.threads("etcd-loss-notice"), runtime);
    }

    /**
     * Runs an action after a loss, unless the application has closed its lock or lease before the action begins.
     *
     * @param isAwaitedByClient whether a closing client waits for this holder, who must then be told to stop
     */
    public void after(
            CompletableFuture<?> loss,
            BooleanSupplier isHandleClosed,
            BooleanSupplier isAwaitedByClient,
            Runnable action,
            Timer timer) {
        AtomicBoolean hasBegun = new AtomicBoolean(); // With a full heap, the notice may be submitted twice.
        Runnable notice = () -> {
            if (!hasBegun.getAndSet(true) && !isHandleClosed.getAsBoolean()) {
                action.run();
            }
        };
        VitalTask submission = new VitalTask(timer, () -> {
            if (!isClosed || isAwaitedByClient.getAsBoolean()) {
                submit(notice);
            }
        });
        Futures.onSuccess(loss, _ -> submission.run());
    }

    /** Runs a callback on one of the pool's threads, unless the client is closed. */
    public void run(Runnable notice) {
        if (!isClosed) { // Do not report losses that the application caused by closing the client.
            submit(notice);
        }
    }

    private void submit(Runnable notice) {
        try {
            Consumer<Throwable> onFailure = events::callbackFailed;
            threads.execute(() -> Futures.guard(notice, onFailure));
        } catch (VirtualMachineError full) {
            throw full; // The submission is repeated.
        } catch (Throwable noThread) {
            events.callbackFailed(noThread); // Do not rethrow, so that the remaining callbacks are still tried.
        }
    }

    @Override
    public void close() {
        isClosed = true;
        threads.close();
    }
}
