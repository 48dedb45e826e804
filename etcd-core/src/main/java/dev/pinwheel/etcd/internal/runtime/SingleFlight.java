package dev.pinwheel.etcd.internal.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets concurrent callers share a single run of some work, such as a login. Thread-safe. */
public final class SingleFlight<T> {
    private final AtomicReference<@Nullable CompletableFuture<T>> running = new AtomicReference<>();

    /** Starts the work, unless it is running. Cancelling or completing the returned future does not end it. */
    public CompletableFuture<T> startOrJoin(Supplier<CompletableFuture<T>> work) {
        CompletableFuture<T> mine = new CompletableFuture<>();
        CompletableFuture<T> first = running.compareAndExchange(null, mine);
        if (first != null) {
            return first.copy();
        }
        Futures.whenDone(Futures.start(work), (value, failure) -> {
            running.set(null);
            Futures.complete(mine, value, failure);
        });
        return mine.copy();
    }

    /**
     * Like {@link #startOrJoin}, but first waits for any run in progress, so that the result is never older than this
     * call.
     */
    public CompletableFuture<T> startAfterRunning(Supplier<CompletableFuture<T>> work) {
        CompletableFuture<T> earlier = running.get();
        return earlier == null
                ? startOrJoin(work)
                : earlier.handle((_, _) -> work).thenCompose(this::startOrJoin);
    }

    public boolean isRunning() {
        return running.get() != null;
    }
}
