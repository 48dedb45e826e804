package dev.pinwheel.etcd.recipes.internal;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.provider.BackgroundView;
import dev.pinwheel.etcd.provider.QueueRules;
import dev.pinwheel.etcd.provider.RecipeSupport;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** The client view and lease TTL that a recipe uses. */
record Context(EtcdClient etcd, RecipeSupport support, Duration ttl) {

    /** Adds the recipe's name to a permission error, which otherwise describes only an internal request. */
    static EtcdException nameIfDenied(Object recipe, EtcdException failure) {
        if (failure instanceof RefusedException refused
                && refused.reason() == RefusedException.Reason.PERMISSION_DENIED) {
            var named = new RefusedException(
                    refused.reason(), "cannot use " + recipe + ": " + refused.getMessage(), refused.outcome());
            named.addSuppressed(refused);
            return named;
        }
        return failure;
    }

    /**
     * Returns a context whose calls ignore {@code waitForReady}, for work that has its own retry loop. It keeps the
     * original {@code support}, so {@code waitForReady} still determines which failures that loop retries.
     */
    Context inBackground() {
        return new Context(BackgroundView.of(etcd), support, ttl);
    }

    /** Acquires a lock or permit according to {@code rules}. See {@link RecipeSupport#acquire}. */
    <T> Optional<T> acquire(QueueRules rules, Optional<Duration> atMost, BiFunction<Lock, String, T> result) {
        return support.acquire(rules, ttl, atMost, result);
    }

    /**
     * Waits for the future to complete, and returns false on timeout. Like a client call, throws
     * {@code CallCancelledException} if interrupted.
     */
    boolean await(CompletableFuture<?> future, long nanos, Object subject) {
        try {
            return support.await(future, nanos);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new CallCancelledException(
                    "waiting for " + subject + " was cancelled because the thread was interrupted",
                    Outcome.NOT_APPLIED);
        }
    }
}
