package dev.pinwheel.etcd.internal.callback;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Completes the futures of one operation, and knows which callback may be waiting for them. Thread-safe. */
public final class Completions implements Executor {
    private final Callbacks callbacks;
    private final BooleanSupplier isPastDeadline;
    private volatile @Nullable Task waiter;
    private volatile boolean isAwaited;

    Completions(Callbacks callbacks, BooleanSupplier isPastDeadline) {
        this.isPastDeadline = isPastDeadline;
        this.callbacks = callbacks;
        this.waiter = callbacks.current();
    }

    @Override
    public void execute(Runnable completion) {
        callbacks.submit(completion, this);
    }

    /** Records that the current thread is about to block on the operation's future. */
    public void awaited() {
        isAwaited = true;
        Task current = callbacks.current();
        if (current != null) {
            waiter = current;
        }
    }

    boolean isAwaited() {
        return isAwaited;
    }

    boolean isPastDeadline() {
        return isPastDeadline.getAsBoolean();
    }

    /**
     * Returns the running callback that awaits this operation or started it, either directly or through a chain of
     * dependent stages. Returns null if there is none. The one that started it counts as a waiter because it may block
     * in a way that the future cannot detect, such as on a latch.
     */
    @Nullable
    Task waiter() {
        return Task.firstRunning(waiter);
    }
}
