package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.internal.runtime.Futures;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The callers that wait for a mirror, in the order in which it reaches their goals. A change therefore checks only the
 * waiters that it completes, and one more. Thread-safe.
 */
final class OrderedWaiters<G> {
    private final Set<Waiter<G>> waiters;
    private final AtomicLong count = new AtomicLong();

    /** The number orders the waiters that have the same goal. */
    private record Waiter<G>(G goal, long number, CompletableFuture<Void> future) {}

    OrderedWaiters(Comparator<G> order) {
        Comparator<Waiter<G>> byGoal = Comparator.comparing(Waiter::goal, order);
        this.waiters = new ConcurrentSkipListSet<>(byGoal.thenComparingLong(Waiter::number));
    }

    /** Adds a waiter, which stays until anyone completes or cancels its future. */
    CompletableFuture<Void> add(G goal) {
        Waiter<G> waiter = new Waiter<>(goal, count.incrementAndGet(), new CompletableFuture<>());
        waiters.add(waiter);
        Futures.whenDone(waiter.future(), (_, _) -> waiters.remove(waiter));
        return waiter.future();
    }

    /** Completes the waiters up to the first whose goal has not been reached. */
    @SuppressWarnings("NullAway") // null is the only value of Void.
    void completeWhile(Predicate<G> isReached) {
        for (Waiter<G> waiter : waiters) {
            if (!isReached.test(waiter.goal())) {
                return;
            }
            waiter.future().complete(null);
        }
    }

    /** Fails each waiter with an exception of its own. */
    void failAll(Supplier<RuntimeException> reason) {
        waiters.forEach(waiter -> waiter.future().completeExceptionally(reason.get()));
    }
}
