package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.runtime.Futures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Limits concurrent retries of requests that carry a v2 password. Additional retries queue for a retry permit (F23).
 * Thread-safe.
 *
 * <p>etcd hashes the password on every request, even one that the client has abandoned, and each hash costs 70 ms of
 * CPU time. A burst that overloaded one member would therefore overload the next if all its requests failed over
 * simultaneously.
 */
public final class PasswordRetryLimit {
    /** The number of retry permits. One core hashes this many passwords well within the default response timeout. */
    private static final int MAX_CONCURRENT_RETRIES = 8;

    /** The longest time for which a request keeps its retry permit. Equals the default response timeout. */
    private static final Duration MAX_HOLD_TIME = Duration.ofSeconds(2);

    private final CallLimit limit = new CallLimit(MAX_CONCURRENT_RETRIES);
    private final Environment environment;
    private volatile long answeredAt;

    /** Creates a limit whose retry permits are all free. */
    public PasswordRetryLimit(Environment environment) {
        this.environment = environment;
        this.answeredAt = environment.nanoTime();
    }

    /** Queues for a retry permit. The caller has to call {@link RetryPermit#end}, even if it never gets the permit. */
    public RetryPermit take() {
        RetryPermit retryPermit = new RetryPermit();
        retryPermit.permit.acquire(retryPermit::begin, retryPermit::begin);
        return retryPermit;
    }

    /** One request's claim to a retry permit, from the wait in the queue until the release. */
    public final class RetryPermit {
        private final CallLimit.Permit permit = limit.permit();
        private final CompletableFuture<Boolean> maySend = new CompletableFuture<>();
        private final CompletableFuture<Boolean> over = new CompletableFuture<>();

        private RetryPermit() {}

        private void begin() {
            Futures.onSuccess(environment.pauses().completeAfter(MAX_HOLD_TIME, over, true), _ -> permit.release());
            maySend.complete(true);
        }

        /** Runs the action when the request may be sent: now, or on the thread that ends the wait. */
        public void whenBegun(Runnable send) {
            Futures.onSuccess(maySend, _ -> send.run());
        }

        /**
         * Lets the request skip the queue during an outage. The request is sent without a retry permit if no permit
         * holder gets a response for 2 s while it waits.
         *
         * <p>Otherwise the queued calls would fail only eight at a time, and the last ones would wait for minutes.
         */
        void skipInOutage() {
            checkAfter(MAX_HOLD_TIME);
        }

        private void checkAfter(Duration delay) {
            environment.timer().after(delay, this::check).cancelWhenDone(maySend);
        }

        private void check() {
            Duration left = MAX_HOLD_TIME.minusNanos(environment.nanoTime() - answeredAt);
            if (left.isPositive()) {
                checkAfter(left);
            } else {
                permit.stopWaiting();
                maySend.complete(true);
            }
        }

        /** Records that the request got a response. This rules out an outage, so queued retries keep waiting. */
        void answered() {
            answeredAt = environment.nanoTime();
        }

        /** Releases the retry permit, or leaves the queue for it. May be called more than once. */
        public void end() {
            permit.stopWaiting();
            maySend.cancel(false);
            over.complete(true);
        }
    }
}
