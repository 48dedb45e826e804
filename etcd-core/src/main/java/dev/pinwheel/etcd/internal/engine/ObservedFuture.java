package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.callback.Work;
import dev.pinwheel.etcd.internal.observe.ObservedCall;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.util.concurrent.CompletableFuture;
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

    ObservedFuture(CompletableFuture<T> work, ObservedCall call) {
        super(work instanceof CallFuture<T> own ? own.work() : new Work(() -> {}, () -> work.cancel(true)));
        this.work = work;
        this.call = call;
        Futures.whenDone(work, this::end);
    }

    private void end(T value, @Nullable Throwable failure) {
        Futures.guard(() -> call.end(value, failure), Futures::log);
        finish(value, failure);
    }

    /**
     * Copies the result of {@code work} to this future, and returns {@code wasFirst}.
     *
     * <p>This future has to be done when {@code cancel} or {@code complete} returns. The constructor's callback does
     * not ensure that: another thread may have completed {@code work} first, and may still be running an observer.
     */
    private boolean ended(boolean wasFirst) {
        Futures.whenDone(work, this::end);
        return wasFirst;
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        return ended(work.cancel(mayInterruptIfRunning));
    }

    @Override
    public boolean complete(T value) {
        return ended(work.complete(value));
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        return ended(work.completeExceptionally(failure));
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
