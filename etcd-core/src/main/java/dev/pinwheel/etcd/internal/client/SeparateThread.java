package dev.pinwheel.etcd.internal.client;

import dev.pinwheel.etcd.internal.engine.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs blocking work for a future. Cancelling the future interrupts the thread. */
final class SeparateThread {
    private SeparateThread() {}

    static <T> CompletableFuture<T> run(Supplier<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Thread thread = new Thread(
                () -> {
                    try {
                        result.complete(work.get());
                    } catch (Throwable failure) {
                        result.completeExceptionally(failure);
                    }
                },
                "etcd-call");
        thread.setDaemon(true);
        Futures.whenDone(result, (value, failure) -> {
            if (result.isCancelled()) {
                thread.interrupt();
            }
        });
        thread.start();
        return result;
    }
}
