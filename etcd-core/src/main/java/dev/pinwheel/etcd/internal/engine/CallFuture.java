package dev.pinwheel.etcd.internal.engine;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The future that users get for a call. Any early end of it, or of a future derived from it, aborts the work (TC6).
 *
 * <p>The work ends it with {@link #succeed} or {@link #fail}. All inherited ways to end it belong to the application.
 * {@code orTimeout} and {@code completeOnTimeout} use those.
 */
public final class CallFuture<T> extends CompletableFuture<T> {
    private final Runnable beforeCancel;
    private final Runnable abort;

    /**
     * An incomplete future.
     *
     * @param abort must not block. It can run several times, and after the work has ended
     */
    public CallFuture(Runnable abort) {
        this(() -> {}, abort);
    }

    /**
     * An incomplete future.
     *
     * @param beforeCancel runs before any thread can see the early end, and so before it can start other calls
     */
    public CallFuture(Runnable beforeCancel, Runnable abort) {
        this.beforeCancel = beforeCancel;
        this.abort = abort;
    }

    /** Delivers the result of the work. Returns false if the future has ended before. */
    public boolean succeed(T value) {
        return super.complete(value);
    }

    /** Delivers the failure of the work. Returns false if the future has ended before. */
    public boolean fail(Throwable failure) {
        return super.completeExceptionally(failure);
    }

    /** Delivers the failure of the work, or its result if there is none. */
    public boolean finish(T value, @Nullable Throwable failure) {
        return failure == null ? succeed(value) : fail(failure);
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        return endEarly(() -> super.cancel(mayInterruptIfRunning));
    }

    @Override
    public boolean complete(T value) {
        return endEarly(() -> super.complete(value));
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        requireNonNull(failure, "failure");
        return endEarly(() -> super.completeExceptionally(failure));
    }

    @Override
    public CompletableFuture<T> completeAsync(Supplier<? extends T> value, Executor executor) {
        return completeAsync(this, value, executor);
    }

    /** Does what the inherited method does, but through the methods that a subclass overrides. */
    static <T> CompletableFuture<T> completeAsync(
            CompletableFuture<T> future, Supplier<? extends T> value, Executor executor) {
        CompletableFuture<T> supplied = new CompletableFuture<>();
        Futures.forward(supplied, future);
        Futures.whenDone(future, (result, failure) -> supplied.cancel(false)); // The supplier is no longer needed.
        var unused = supplied.completeAsync(value, executor);
        return future;
    }

    @Override
    public void obtrudeValue(T value) {
        endEarly(() -> {
            super.obtrudeValue(value);
            return true;
        });
    }

    @Override
    public void obtrudeException(Throwable failure) {
        requireNonNull(failure, "failure");
        endEarly(() -> {
            super.obtrudeException(failure);
            return true;
        });
    }

    private boolean endEarly(BooleanSupplier end) {
        if (isDone()) {
            return end.getAsBoolean();
        }
        beforeCancel.run();
        // The stage that was added last runs first. So a stage of the application that blocks cannot delay the abort.
        Futures.whenDone(this, (value, failure) -> abort.run());
        boolean wasFirst = end.getAsBoolean();
        abort.run(); // A thread that waits for this future may have taken that stage, and not have run it yet.
        return wasFirst;
    }

    /** Prepares for an early end of this future, or of one that depends on it. */
    void beforeCancel() {
        if (!isDone()) {
            beforeCancel.run();
        }
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new CallFuture<>(beforeCancel, abort);
    }
}
