package dev.pinwheel.etcd.internal.v3;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.protocol.FailureText;

/** Creates exceptions for work that spans several requests. Their outcome covers the work as a whole. */
public final class WorkFailures {
    private WorkFailures() {}

    /** Returns whether a failed write may have been applied. API misuse is rejected before anything is sent. */
    public static boolean mayBeApplied(Throwable failure) {
        return failure instanceof EtcdException known
                ? known.outcome() == Outcome.UNKNOWN
                : !(failure instanceof IllegalStateException || failure instanceof IllegalArgumentException);
    }

    /** Returns whether an attempt of the failed write may still be in flight and reach etcd later. */
    public static boolean mayArriveLate(Throwable failure) {
        return mayBeApplied(failure) && !Refusals.hasNoLateCopy(failure);
    }

    /** Restates a failure with outcome {@code UNKNOWN}, for work whose earlier requests may have changed something. */
    public static EtcdException unknown(Throwable failure) {
        String earlier = FailureText.UNKNOWN_CALL_OUTCOME;
        if (failure instanceof EtcdException known) {
            return known.outcome() == Outcome.UNKNOWN
                    ? known
                    : RestatedFailures.of(known, RestatedFailures.headline(known) + earlier, Outcome.UNKNOWN);
        }
        return failure instanceof IllegalStateException closed
                ? new CallCancelledException(closed.getMessage() + earlier, Outcome.UNKNOWN)
                : internalError("the call", failure, Outcome.UNKNOWN);
    }

    /** Returns the exception for work that was aborted because the client's own code threw. */
    public static EtcdException internalError(String work, Throwable cause, Outcome outcome) {
        return new CallCancelledException(
                work + " was cancelled because of an internal client error: " + cause, outcome, cause);
    }
}
