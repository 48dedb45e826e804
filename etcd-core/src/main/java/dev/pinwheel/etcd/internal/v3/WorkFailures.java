package dev.pinwheel.etcd.internal.v3;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;

/** Makes the exceptions of work that takes several requests. Their outcome speaks of the whole work. */
public final class WorkFailures {
    private WorkFailures() {}

    /** Whether a write with this failure may have been applied. Wrong use is refused before anything is sent. */
    public static boolean mayBeApplied(Throwable failure) {
        return failure instanceof EtcdException known
                ? known.outcome() == Outcome.UNKNOWN
                : !(failure instanceof IllegalStateException || failure instanceof IllegalArgumentException);
    }

    /** Whether a copy of a write with this failure may still reach etcd. */
    public static boolean mayArriveLate(Throwable failure) {
        return mayBeApplied(failure) && !Refusals.hasNoLateCopy(failure);
    }

    /** Returns a failure like the given one, for work that may have changed something before it failed. */
    public static EtcdException unknown(Throwable failure) {
        String earlier = ". However, the outcome of the whole call is UNKNOWN: part of it may have been applied";
        if (failure instanceof EtcdException known) {
            return known.outcome() == Outcome.UNKNOWN
                    ? known
                    : RestatedFailures.of(known, RestatedFailures.headline(known) + earlier, Outcome.UNKNOWN);
        }
        return failure instanceof IllegalStateException closed
                ? new CallCancelledException(closed.getMessage() + earlier, Outcome.UNKNOWN)
                : internalError("the call", failure, Outcome.UNKNOWN);
    }

    /** Returns the exception for work of which a step has thrown. */
    public static EtcdException internalError(String work, Throwable cause, Outcome outcome) {
        return new CallCancelledException(
                work + " was cancelled because of an internal client error: " + cause, outcome, cause);
    }
}
