package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.internal.protocol.NoResponseException;
import java.util.function.Predicate;

/** Classifies the failure of a call, for operations that have their own retry loop. */
public record OutageClassifier(CallContext context) {

    /**
     * Whether a failure comes from an outage, so that a retry can succeed. If etcd has never answered this client, the
     * address may simply be wrong, and the failure is treated as an outage only with {@code waitForReady}.
     */
    public boolean isOutage(Throwable failure) {
        // Include invalid responses, because a proxy that cannot reach any member sends its own error.
        boolean isUnanswered = failure instanceof ClusterException
                || failure instanceof DeadlineExceededException
                || failure instanceof InvalidResponseException;
        // A starting member accepts connections, but is silent until it has a quorum.
        boolean isSilence = failure instanceof DeadlineExceededException
                || hasEndpointFailure(failure, NoResponseException::isCauseOf);
        return (isUnanswered && context.shared().clusterActivity().hasEtcdAnswered())
                || (isSilence && context.inOutage() == CallContext.InOutage.WAIT)
                || waitsForReadyAfter(failure);
    }

    /**
     * Whether {@code waitForReady} is on and covers this failure. The caller should then retry, even if etcd has never
     * answered this client (F21).
     */
    public boolean waitsForReadyAfter(Throwable failure) {
        return context.inOutage() == CallContext.InOutage.WAIT && hasEndpointFailure(failure, Readiness::isRetryable);
    }

    /** Whether a call has failed because the cluster had no leader. */
    public boolean showsElection(Throwable failure) {
        return hasEndpointFailure(failure, context.protocol()::showsElection);
    }

    private static boolean hasEndpointFailure(Throwable failure, Predicate<EndpointFailure> test) {
        return failure instanceof ClusterException unanswered
                && unanswered.failures().stream().anyMatch(test);
    }
}
