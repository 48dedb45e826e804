package dev.pinwheel.etcd.recipes.internal;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.provider.RecipeSupport;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A view of a client, and the time to live of its leases. */
record Context(EtcdClient etcd, RecipeSupport support, Duration ttl) {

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
