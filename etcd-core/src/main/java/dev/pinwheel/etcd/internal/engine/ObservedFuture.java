package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.callback.Work;
import dev.pinwheel.etcd.internal.observe.ObservedCall;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The future returned for a call that has observers. It wraps {@code work}, the future of the operation itself, and
 * completes only after the observers have learned of the call's end.
 *
 * <p>This future forwards {@code cancel} and {@code complete} to {@code work}, which alone decides the result.
 * Otherwise {@code cancel} could succeed here although the operation has just acquired a lock. The caller would then
 * never release that lock.
 */
final class ObservedFuture<T> extends CallFuture<T> {
    private final CompletableFuture<T> work;
    private final ObservedCall call;
    private volatile boolean isEndedByCaller;

    ObservedFuture(CompletableFuture<T> work, ObservedCall call) {
        super(work instanceof CallFuture<T> own ? own.work() : new Work(() -> {}, () -> work.cancel(true)));
        this.work = work;
        this.call = call;
        Futures.whenDone(work, (value, failure) -> {
            if (!isEndedByCaller) {
                end(value, failure);
            }
        });
    }

    private void end(T value, @Nullable Throwable failure) {
        Futures.guard(() -> call.end(value, failure), Futures::log);
        finish(value, failure);
    }

    /**
     * Cancels or completes {@code work}, and then copies its result to this future on the same thread.
     *
     * <p>When this method returns, this future must be done, and the observers must know if the caller ended the call.
     * The constructor's callback ensures neither, because it can run on any thread that tries to complete {@code work}.
     *
     * <p>If another thread is already notifying the observers, this method does not wait for it (O1.1).
     */
    private boolean endByCaller(BooleanSupplier endWork) {
        isEndedByCaller = true;
        try {
            return endWork.getAsBoolean();
        } finally {
            Futures.whenDone(work, this::end);
        }
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        return endByCaller(() -> work.cancel(mayInterruptIfRunning));
    }

    @Override
    public boolean complete(T value) {
        return endByCaller(() -> work.complete(value));
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        return endByCaller(() -> work.completeExceptionally(failure));
    }

    @Override
    public void obtrudeValue(T value) {
        work.obtrudeValue(value);
        super.obtrudeValue(value);
    }

    @Override
    public void obtrudeException(Throwable failure) {
        work.obtrudeException(failure);
        super.obtrudeException(failure);
    }
}
