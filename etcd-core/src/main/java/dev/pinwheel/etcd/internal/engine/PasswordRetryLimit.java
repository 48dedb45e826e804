package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.runtime.Futures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Lets requests with a v2 password take turns when they are sent again after a failure (F23). Thread-safe.
 *
 * <p>etcd hashes the password for each request, which takes a core 70 ms, also if the client has given the request up.
 * So a burst that was too much for one member would be too much for the next one as well.
 */
public final class PasswordRetryLimit {
    /** One core hashes that many passwords well within the default response timeout. */
    private static final int AT_A_TIME = 8;

    /** How long a request without a response holds up others. That is the default response timeout. */
    private static final Duration MAX_HOLD_TIME = Duration.ofSeconds(2);

    private final CallLimit limit = new CallLimit(AT_A_TIME);
    private final Environment environment;
    private volatile long answeredAt;

    /** Creates turns that are all free. */
    public PasswordRetryLimit(Environment environment) {
        this.environment = environment;
        this.answeredAt = environment.nanoTime();
    }

    /** Joins the queue. The caller has to end the turn, also if it has not begun. */
    public RetryPermit take() {
        RetryPermit retryPermit = new RetryPermit();
        retryPermit.permit.acquire(retryPermit::begin, retryPermit::begin);
        return retryPermit;
    }

    /** The turn of one request, and the wait for it. */
    public final class RetryPermit {
        private final CallLimit.Permit permit = limit.permit();
        private final CompletableFuture<Boolean> maySend = new CompletableFuture<>();
        private final CompletableFuture<Boolean> over = new CompletableFuture<>();

        private RetryPermit() {}

        private void begin() {
            Futures.onSuccess(environment.pauses().completeAfter(MAX_HOLD_TIME, over, true), yes -> permit.release());
            maySend.complete(true);
        }

        /** Runs the action when the request may be sent: now, or on the thread that ends the wait. */
        public void whenBegun(Runnable send) {
            Futures.onSuccess(maySend, yes -> send.run());
        }

        /**
         * Ends the wait once a whole turn has passed in which no request of these turns had a response. Otherwise the
         * calls of an outage would fail eight at a time, and the last ones only after minutes.
         */
        void skipInOutage() {
            checkAfter(MAX_HOLD_TIME);
        }

        private void checkAfter(Duration delay) {
            environment.timer().after(delay, this::check).cancelWhenDone(maySend);
        }

        private void check() {
            Duration left = MAX_HOLD_TIME.minusNanos(environment.nanoTime() - answeredAt);
            if (left.compareTo(Duration.ZERO) > 0) {
                checkAfter(left);
            } else {
                permit.stopWaiting();
                maySend.complete(true);
            }
        }

        /** Notes that the request has had a response, so that the others go on waiting. */
        void answered() {
            answeredAt = environment.nanoTime();
        }

        /** Ends the turn, or the wait for it. May be called more than once. */
        public void end() {
            permit.stopWaiting();
            maySend.cancel(false);
            over.complete(true);
        }
    }
}
