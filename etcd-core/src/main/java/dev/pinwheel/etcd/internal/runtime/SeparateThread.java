package dev.pinwheel.etcd.internal.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs blocking work for a future. If the future is cancelled or completed early, the thread is interrupted. */
public final class SeparateThread {
    private SeparateThread() {}

    public static <T> CompletableFuture<T> run(ThreadFactory threads, Supplier<T> work) {
        return run(threads, work, _ -> {});
    }

    /** Like the other overload, but passes the work's value to {@code discard} if the future has already ended. */
    public static <T> CompletableFuture<T> run(ThreadFactory threads, Supplier<T> work, Consumer<T> discard) {
        CompletableFuture<T> result = new CompletableFuture<>();
        AtomicBoolean hasReturned = new AtomicBoolean();
        Runnable task = () -> {
            T value;
            try {
                value = work.get();
            } finally {
                hasReturned.set(true);
                Thread.interrupted(); // Clear the flag, because this thread runs the dependent stages next.
            }
            if (!result.complete(value)) {
                Futures.guard(() -> discard.accept(value), Futures::log);
            }
        };
        Thread thread = threads.newThread(() -> Futures.guard(task, result::completeExceptionally));
        Futures.whenDone(result, (_, _) -> {
            if (!hasReturned.get()) {
                thread.interrupt();
            }
        });
        Futures.guard(thread::start, result::completeExceptionally);
        return result;
    }
}
