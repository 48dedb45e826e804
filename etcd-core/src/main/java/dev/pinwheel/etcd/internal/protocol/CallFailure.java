package dev.pinwheel.etcd.internal.protocol;

import dev.pinwheel.etcd.internal.failover.FailoverCall;
import dev.pinwheel.etcd.internal.failover.FailoverCall.Reason;
import dev.pinwheel.etcd.internal.runtime.Caller;

/**
 * A call without a response.
 *
 * @param call the failures of its attempts
 * @param reason why there were no more attempts
 * @param ending what ended the call early, for messages; empty if nothing did
 * @param waitedFor what kept it from beginning, to follow "waiting"; empty if it had begun
 */
public record CallFailure(FailoverCall call, Reason reason, String ending, String waitedFor) implements CallResult {

    /** Returns this failure for a thread that was interrupted. The interrupt becomes its only reason (F12). */
    CallFailure interrupted() {
        return reason == Reason.CANCELLED
                ? this
                : new CallFailure(call, Reason.CANCELLED, "was cancelled because " + Caller.INTERRUPTED, waitedFor);
    }
}
