package dev.pinwheel.etcd.internal.client;

import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs blocking work for a future. Cancelling the future interrupts the thread. */
final class SeparateThread {
    private SeparateThread() {}

    static <T> CompletableFuture<T> run(ClientRuntime runtime, Supplier<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Thread thread = runtime.threads("etcd-call").newThread(() -> {
            try {
                result.complete(work.get());
            } catch (Throwable failure) {
                result.completeExceptionally(failure);
            }
        });
        Futures.whenDone(result, (value, failure) -> {
            if (result.isCancelled()) {
                thread.interrupt();
            }
        });
        thread.start();
        return result;
    }
}
