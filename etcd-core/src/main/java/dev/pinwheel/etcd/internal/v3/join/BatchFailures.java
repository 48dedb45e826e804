package dev.pinwheel.etcd.internal.v3.join;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.join.SharedRequest.Unbatchable;
import java.time.Duration;

/** Decides whether the calls of a failed transaction are retried in smaller requests, or share its failure (K8.2). */
final class BatchFailures {
    /**
     * A proxy responds with a 5xx both to a method that it doesn't route and in an outage. It rejects a method within a
     * round trip, so a slower error is an outage, in which a retry would double the time until the gets fail.
     */
    private static final Duration MAX_REJECTION_TIME = Duration.ofMillis(250);

    private BatchFailures() {}

    /** Returns whether a retry is safe, and can have another result. {@code call} is any call of the transaction. */
    static boolean allowsRetry(JoinedCall<?> call, Throwable failure) {
        if (failure instanceof RefusedException refused) {
            return refused.outcome() == Outcome.NOT_APPLIED && refused.reason() != Reason.WRONG_PASSWORD;
        }
        // These are thrown before an attempt. After a lost lock, each put needs its own exception.
        if (failure.getCause() instanceof LockLostException || failure.getCause() instanceof Unbatchable) {
            return true;
        }
        if (failure instanceof ClusterException unanswered) {
            // A call can wait for etcd only in a request of its own (F21).
            if (call.work.check().isPresent()) {
                return !call.isLate() && (call.context.waitsForReady() || mayBeRejectedByProxy(call, unanswered));
            }
            boolean mayWait = call.context.settings().waitsForReady() && unanswered.outcome() == Outcome.NOT_APPLIED;
            // A response to joined gets can be too long, and a learner serves serializable gets only individually.
            return mayWait || !call.isWrite();
        }
        if (failure instanceof InvalidResponseException invalid) {
            boolean isOutage = call.work.check().isPresent() && invalid.status() >= 500 && !hasFailedQuickly(call);
            return !call.isWrite() && !isOutage;
        }
        return failure instanceof Unbatchable;
    }

    /**
     * Returns whether a proxy may have rejected the transaction's method or size. After any other failure, a retry
     * would only make the gets fail later.
     */
    private static boolean mayBeRejectedByProxy(JoinedCall<?> call, ClusterException failure) {
        boolean isQuick = hasFailedQuickly(call);
        return Refusals.isWriteTooLarge(failure)
                || failure.failures().stream()
                        .anyMatch(one -> one instanceof EndpointFailure.Invalid
                                || (isQuick
                                        && one instanceof EndpointFailure.ServerFailure error
                                        && error.status() != 200));
    }

    private static boolean hasFailedQuickly(JoinedCall<?> call) {
        return call.context.runtime().nanoTime() - call.sentAt < MAX_REJECTION_TIME.toNanos();
    }
}
