package dev.pinwheel.etcd.spring.internal.reload;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A request that waits for a reload. The watch thread decides when Spring's refresh runs, but the caller's thread runs
 * it, because listeners may need thread-local state such as the HTTP request and the security context.
 */
final class RefreshRequest {
    private final Thread caller = Thread.currentThread();
    private final Runnable springRefresh;
    private final CompletableFuture<Void> callersTurn = new CompletableFuture<>();
    private final CompletableFuture<Boolean> callerRefreshed = new CompletableFuture<>();
    private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

    /** Must be called on the thread that calls {@link #await}. */
    RefreshRequest(Runnable springRefresh) {
        this.springRefresh = springRefresh;
    }

    /**
     * Waits for the outcome, and runs Spring's refresh unless the reload is blocked. That refresh cannot be cancelled,
     * so the timeout applies to the waits before and after it.
     */
    Outcome await(Duration timeout, Supplier<Outcome> onTimeout) {
        CompletableFuture<Outcome> firstWait = outcomeWithin(timeout, onTimeout);
        CompletableFuture.anyOf(callersTurn, firstWait).join();
        boolean hasTurn = callersTurn.isDone();
        boolean shouldRefresh = hasTurn || !(firstWait.join() instanceof Outcome.Blocked);
        try {
            if (shouldRefresh) {
                springRefresh.run();
            }
        } finally {
            callerRefreshed.complete(shouldRefresh);
        }
        return (hasTurn ? outcomeWithin(timeout, onTimeout) : firstWait).join();
    }

    private CompletableFuture<Outcome> outcomeWithin(Duration timeout, Supplier<Outcome> onTimeout) {
        return outcome.copy()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(timedOut -> onTimeout.get());
    }

    /** Waits while the caller runs Spring's refresh, or runs it on this thread if the caller has timed out. */
    void runSpringRefresh() {
        if (callersTurn.complete(null) && !callerRefreshed.join()) {
            springRefresh.run();
        }
    }

    /** Returns whether the reload is waiting for the current thread to finish Spring's refresh. */
    boolean isRefreshingOnCurrentThread() {
        return caller.equals(Thread.currentThread()) && callersTurn.isDone() && !callerRefreshed.isDone();
    }

    void complete(Outcome result) {
        outcome.complete(result);
    }
}
