package dev.pinwheel.etcd.internal.engine;

import java.util.concurrent.CompletableFuture;

/**
 * The future of an observed call, which ends after the observation.
 *
 * <p>It passes every attempt to end it on to the future of the work, which alone decides. Otherwise a cancellation
 * could succeed here after the work has acquired a lock, and the lock would never be released.
 */
final class ObservedFuture<T> extends CompletableFuture<T> {
    private final CompletableFuture<T> work;

    ObservedFuture(CompletableFuture<T> work, ObservedCall call) {
        this.work = work;
        Futures.whenDone(work, (value, failure) -> {
            call.end(value, failure);
            if (failure == null) {
                super.complete(value);
            } else {
                super.completeExceptionally(failure);
            }
        });
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        return work.cancel(mayInterruptIfRunning);
    }

    @Override
    public boolean complete(T value) {
        return work.complete(value);
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        return work.completeExceptionally(failure);
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return work.newIncompleteFuture();
    }
}
