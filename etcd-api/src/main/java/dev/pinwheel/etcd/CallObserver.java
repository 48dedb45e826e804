package dev.pinwheel.etcd;

import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * Sees the application's calls, for metrics and traces. The artifact {@code etcd-micrometer} has one.
 *
 * <pre>{@code
 * builder.observer(call -> {
 *     long start = System.nanoTime();
 *     return result -> record(call.operation(), System.nanoTime() - start, result.failure());
 * });
 * }</pre>
 *
 * <p>A call is one observation, however many requests and attempts it needs. Only a scan has one for each page.
 * Watches, renewals of leases, probes and the client's other work in the background are not observed. Neither are
 * {@code Session.claim} and {@code Session.tryClaim}.
 *
 * <p>The methods run on the threads of the call, so they must be thread-safe and fast, and must not block. If one
 * throws an exception, the call goes on, and the client logs the first such exception.
 */
@FunctionalInterface
public interface CallObserver {

    /**
     * Called on the thread that makes the call, before anything is sent.
     *
     * @return {@link Observation#NONE} if this call is of no interest
     */
    Observation started(Call call);

    /** A call of the application. Only the client implements this interface; later versions may add methods. */
    interface Call {

        /** Returns one of a fixed set of names, such as {@code KV/Put}. It has no key, so it can be a metric's tag. */
        String operation();

        /** Returns a text for people, such as {@code put "a"}. It has keys, but no values and no passwords. */
        String description();

        /**
         * Returns whether the call waits for a lock or a leadership. Then its duration depends on other processes, and
         * says little about the cluster.
         */
        boolean waitsForLock();
    }

    /** Receives the end of one call. */
    @FunctionalInterface
    interface Observation {
        /** Ignores the end. */
        Observation NONE = result -> {};

        /**
         * Called exactly once on any thread, before the application gets the result. Also called if the call is
         * cancelled, its deadline passes, or the client is closed.
         */
        void ended(Result result);
    }

    /** How a call has ended. Immutable. Only the client implements this interface; later versions may add methods. */
    interface Result {

        /** Returns the endpoint that sent the call's last response, also if that was a refusal. */
        Optional<URI> endpoint();

        /** Returns the first 16 attempts that have failed, in their order. A successful call can have some, too. */
        List<EndpointFailure> failedAttempts();

        /**
         * Returns why the call has failed, which is usually an {@link EtcdException}. The message can contain keys and,
         * after a failed v2 comparison, values.
         */
        Optional<Throwable> failure();

        /** Returns whether a {@code tryAcquire} has ended without the lock, because others held it. */
        boolean gaveUp();
    }
}
