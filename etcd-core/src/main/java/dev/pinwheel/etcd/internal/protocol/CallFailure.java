package dev.pinwheel.etcd.internal.protocol;

import dev.pinwheel.etcd.internal.failover.FailoverCall;
import dev.pinwheel.etcd.internal.failover.FailoverCall.Reason;
import dev.pinwheel.etcd.internal.runtime.Caller;

/**
 * A call that ended without a usable response.
 *
 * @param call the failover state, including the failed attempts
 * @param reason why the call stopped trying
 * @param ending a message fragment such as "exceeded its 1 s deadline"; empty unless the call was cancelled or timed
 *     out
 * @param waitedFor a message fragment that follows "waiting" and explains why the call never made an attempt; empty if
 *     it made one
 */
public record CallFailure(FailoverCall call, Reason reason, String ending, String waitedFor) implements CallResult {

    /** Returns a copy that reports an interrupt as the reason, unless the call was already cancelled (F12). */
    CallFailure interrupted() {
        return reason == Reason.CANCELLED
                ? this
                : new CallFailure(call, Reason.CANCELLED, "was cancelled because " + Caller.INTERRUPTED, waitedFor);
    }
}
