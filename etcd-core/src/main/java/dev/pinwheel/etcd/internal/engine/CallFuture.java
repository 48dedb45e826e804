package dev.pinwheel.etcd.internal.engine;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.internal.callback.Work;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The future that users get for a call. Any early end of it, or of a future derived from it, aborts the work (TC6).
 *
 * <p>The work ends it with {@link #succeed} or {@link #fail}. All inherited ways to end it belong to the application.
 * {@code orTimeout} and {@code completeOnTimeout} use those.
 */
public sealed class CallFuture<T> extends CompletableFuture<T> permits ObservedFuture {
    private volatile Work work;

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
        this(new Work(beforeCancel, abort));
    }

    CallFuture(Work work) {
        this.work = work;
    }

    Work work() {
        return work;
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
        CompletableFuture<T> supplied = new CompletableFuture<>(); // The inherited method would bypass complete().
        Futures.forward(supplied, this);
        Futures.whenDone(this, (result, failure) -> supplied.cancel(false)); // The supplier is no longer needed.
        var unused = supplied.completeAsync(value, executor);
        return this;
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
        work.beforeCancel();
        // The stage that was added last runs first. So a stage of the application that blocks cannot delay the abort.
        Futures.whenDone(this, (value, failure) -> work.abort());
        boolean wasFirst = end.getAsBoolean();
        work.abort(); // A thread that waits for this future may have taken that stage, and not have run it yet.
        return wasFirst;
    }

    /** Prepares for an early end of a future that depends on this one. */
    void beforeCancel() {
        if (!isDone()) {
            work.beforeCancel();
        }
    }

    @Override
    public T join() {
        beforeWait();
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        beforeWait();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        beforeWait();
        return super.get(timeout, unit);
    }

    private void beforeWait() {
        if (!isDone()) {
            work.awaited();
        }
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new CallFuture<>(work);
    }

    @Override
    public <U> CompletableFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> next) {
        return compose(next, linked -> super.thenCompose(linked));
    }

    @Override
    public <U> CompletableFuture<U> thenComposeAsync(Function<? super T, ? extends CompletionStage<U>> next) {
        return compose(next, linked -> super.thenComposeAsync(linked));
    }

    @Override
    public <U> CompletableFuture<U> thenComposeAsync(
            Function<? super T, ? extends CompletionStage<U>> next, Executor executor) {
        return compose(next, linked -> super.thenComposeAsync(linked, executor));
    }

    @Override
    public CompletableFuture<T> exceptionallyCompose(Function<Throwable, ? extends CompletionStage<T>> next) {
        return compose(next, linked -> super.exceptionallyCompose(linked));
    }

    @Override
    public CompletableFuture<T> exceptionallyComposeAsync(Function<Throwable, ? extends CompletionStage<T>> next) {
        return compose(next, linked -> super.exceptionallyComposeAsync(linked));
    }

    @Override
    public CompletableFuture<T> exceptionallyComposeAsync(
            Function<Throwable, ? extends CompletionStage<T>> next, Executor executor) {
        return compose(next, linked -> super.exceptionallyComposeAsync(linked, executor));
    }

    /** Makes a future that is also derived from the one that {@code next} returns. */
    private <A, U> CompletableFuture<U> compose(
            Function<? super A, ? extends CompletionStage<U>> next,
            Function<Function<A, CompletionStage<U>>, CompletableFuture<U>> inherited) {
        requireNonNull(next, "next");
        Work both = work.composed();
        CallFuture<U> composed = (CallFuture<U>) inherited.apply(value -> {
            CompletionStage<U> stage = next.apply(value);
            both.goOnWith(stage instanceof CallFuture<U> call ? call.work : null);
            return stage;
        });
        composed.work = both;
        return composed;
    }
}
