package dev.pinwheel.etcd;

import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * Observes the application's calls, for metrics and tracing. {@code etcd-micrometer} provides an implementation.
 *
 * <pre>{@code
 * builder.observer(call -> {
 *     long start = System.nanoTime();
 *     return result -> record(call.operation(), System.nanoTime() - start, result.failure());
 * });
 * }</pre>
 *
 * <p>Each call is one observation, however many requests and attempts it takes, except that a scan has one per page.
 * Watches, lease renewals, probes and other background work are not observed. Neither are {@code Session.claim} and
 * {@code Session.tryClaim}.
 *
 * <p>The methods run on the threads that process the call, so they must be thread-safe and fast, and must not block. An
 * exception from one of them does not affect the call. The client logs only the first such exception.
 */
@FunctionalInterface
public interface CallObserver {

    /**
     * Called on the thread that makes the call, before anything is sent.
     *
     * @return {@link Observation#NONE} if this call is of no interest
     */
    Observation started(Call call);

    /** A call made by the application. Only the client implements this interface; later versions may add methods. */
    interface Call {

        /**
         * Returns one of a fixed set of names, such as {@code KV/Put}. It contains no key, so it is safe as a metric
         * tag.
         */
        String operation();

        /**
         * Returns a human-readable description, such as {@code put "a"}. It includes keys, but not values or passwords.
         */
        String description();

        /**
         * Returns whether the call waits for a lock or leadership. If so, its duration depends on other processes and
         * says little about the cluster's latency.
         */
        boolean waitsForLock();
    }

    /** Is notified when a call ends. */
    @FunctionalInterface
    interface Observation {
        /** An observation that does nothing. */
        Observation NONE = _ -> {};

        /**
         * Called exactly once on any thread, before the application gets the result. Also called if the call is
         * cancelled, its deadline passes, or the client is closed.
         *
         * <p>Cancelling or completing a future does not wait for this method if another thread ends the call at the
         * same time, or if the future is only derived from the call's future.
         */
        void ended(Result result);
    }

    /** How a call has ended. Immutable. Only the client implements this interface; later versions may add methods. */
    interface Result {

        /** Returns the endpoint that sent the call's last response, even if that response was a rejection. */
        Optional<URI> endpoint();

        /** Returns the first 16 failed attempts, in order. A successful call can also have failed attempts. */
        List<EndpointFailure> failedAttempts();

        /**
         * Returns why the call has failed, which is usually an {@link EtcdException}. The message can contain keys and,
         * after a failed v2 comparison, values.
         */
        Optional<Throwable> failure();

        /** Returns whether a {@code tryAcquire} gave up because someone else held the lock. */
        boolean gaveUp();
    }
}
