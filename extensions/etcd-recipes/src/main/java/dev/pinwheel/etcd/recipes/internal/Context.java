package dev.pinwheel.etcd.recipes.internal;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.provider.BackgroundView;
import dev.pinwheel.etcd.provider.QueueRules;
import dev.pinwheel.etcd.provider.RecipeSupport;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** A view of a client, and the time to live of its leases. */
record Context(EtcdClient etcd, RecipeSupport support, Duration ttl) {

    /**
     * Returns a context whose calls ignore {@code waitForReady}, for work with pauses of its own. Its support stays, so
     * that the option still decides which failures that work outlasts.
     */
    Context inBackground() {
        return new Context(BackgroundView.of(etcd), support, ttl);
    }

    /** Waits until this process holds a key of a queue; see {@link RecipeSupport#acquire}. */
    <T> Optional<T> acquire(QueueRules rules, Optional<Duration> atMost, BiFunction<Lock, String, T> result) {
        return support.acquire(rules, ttl, atMost, result);
    }

    /**
     * Waits until a future has ended, and returns false if the time is over before. Fails as calls do at an interrupt.
     */
    boolean await(CompletableFuture<?> future, long nanos, Object subject) {
        try {
            return support.await(future, nanos);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new CallCancelledException(
                    "the wait for the " + subject + " was cancelled, because its thread was interrupted",
                    Outcome.NOT_APPLIED);
        }
    }
}
