package dev.pinwheel.etcd.internal.protocol;

import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.spi.TransportException.Kind;

/**
 * An attempt that got either no complete response, or one that the call cannot use, such as "no leader".
 *
 * @param failure what happened; its type says whether the request was sent
 * @param isSilent whether the endpoint did not respond in time, so that it becomes suspect (F14)
 */
public record FailedAttempt(EndpointFailure failure, boolean isSilent) implements AttemptResult {

    /** Returns whether the transport has reported this kind of failure. */
    public boolean isOf(Kind kind) {
        return (failure instanceof EndpointFailure.NotSent notSent
                        && notSent.error().kind() == kind)
                || (failure instanceof EndpointFailure.Interrupted interrupted
                        && interrupted.error().kind() == kind);
    }
}
