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

    /** The current thread begins to wait for the future of the operation. */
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
     * The running callback that has led to the operation or waits for it. It can wait in ways that no future notices.
     */
    @Nullable
    Task waiter() {
        return Task.firstRunning(waiter);
    }
}
