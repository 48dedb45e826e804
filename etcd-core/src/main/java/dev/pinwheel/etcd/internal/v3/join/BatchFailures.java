package dev.pinwheel.etcd.internal.v3.join;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.protocol.Unbatchable;
import dev.pinwheel.etcd.internal.v3.Refusals;

/** Decides whether the calls of a failed transaction are retried in smaller requests, or share its failure (K8.2). */
final class BatchFailures {
    private BatchFailures() {}

    /** Returns whether a retry is safe, and can have another result. {@code call} is any call of the transaction. */
    static boolean allowsRetry(JoinedCall<?> call, Throwable failure) {
        if (failure instanceof RefusedException refused) {
            return refused.outcome() == Outcome.NOT_APPLIED && refused.reason() != Reason.WRONG_PASSWORD;
        }
        // These end the transaction between attempts. After a lost lock, each put needs its own exception.
        if (failure.getCause() instanceof LockLostException || failure.getCause() instanceof Unbatchable) {
            return true;
        }
        if (failure instanceof ClusterException unanswered) {
            // A call can wait for etcd only in a request of its own (F21), and a single get may fit a proxy's size
            // limit. Otherwise, a retry would only make the gets fail later.
            if (call.work.check().isPresent()) {
                return !call.isLate() && (call.context.waitsForReady() || Refusals.isWriteTooLarge(unanswered));
            }
            boolean mayWait = call.context.settings().waitsForReady() && unanswered.outcome() == Outcome.NOT_APPLIED;
            // A response to joined gets can be too long, and a learner serves serializable gets only individually.
            return mayWait || !call.isWrite();
        }
        if (failure instanceof InvalidResponseException invalid) {
            // This 5xx was slow, because the engine reports a quick one as Unbatchable.
            boolean isOutage = call.work.check().isPresent() && invalid.status() >= 500;
            return !call.isWrite() && !isOutage;
        }
        return failure instanceof Unbatchable;
    }
}
