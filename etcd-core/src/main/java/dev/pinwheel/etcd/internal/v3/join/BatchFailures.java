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

/** Decides whether the calls of a failed transaction are retried in smaller requests, or share its failure (K8.2). */
final class BatchFailures {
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
            // Only a call of its own can wait for etcd (F21).
            boolean mayWait = call.context.settings().waitsForReady() && unanswered.outcome() == Outcome.NOT_APPLIED;
            // A response to joined gets can be too long, and a learner serves serializable gets only individually.
            return mayWait || (!call.isWrite() && (call.work.check().isEmpty() || isFromProxy(unanswered)));
        }
        return failure instanceof Unbatchable || (failure instanceof InvalidResponseException && !call.isWrite());
    }

    /**
     * Returns whether a proxy may have rejected the transaction's method or size. After any other failure, a retry
     * would only make the gets fail later.
     */
    private static boolean isFromProxy(ClusterException failure) {
        return Refusals.isWriteTooLarge(failure)
                || failure.failures().stream()
                        .anyMatch(one -> one instanceof EndpointFailure.Invalid
                                || (one instanceof EndpointFailure.ServerFailure error && error.status() != 200));
    }
}
