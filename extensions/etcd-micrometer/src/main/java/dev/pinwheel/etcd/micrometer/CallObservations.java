package dev.pinwheel.etcd.micrometer;

import static io.micrometer.observation.Observation.createNotStarted;

import dev.pinwheel.etcd.CallObserver;
import io.micrometer.observation.ObservationRegistry;
import java.io.Serial;
import org.jspecify.annotations.Nullable;

/**
 * Records each call as a Micrometer observation, whose parent is the calling thread's current observation.
 *
 * @param custom the application's convention; if null, Micrometer prefers a global convention to the default
 */
record CallObservations(
        ObservationRegistry registry,
        String clientName,
        @Nullable EtcdObservationConvention custom,
        boolean hasKeysInSpans)
        implements CallObserver {

    @Override
    public Observation started(Call call) {
        EtcdCallContext context = new EtcdCallContext(call, clientName);
        var observation = createNotStarted(
                custom == null ? null : LockConvention.choose(call, custom),
                LockConvention.choose(call, EtcdMetrics.DEFAULT_CONVENTION),
                () -> context,
                registry);
        if (observation.isNoop()) {
            return Observation.NONE;
        }
        if (hasKeysInSpans) {
            observation.highCardinalityKeyValue("etcd.call", call.description());
        }
        observation.start();
        return result -> {
            context.ended(result);
            try {
                if (call.waitsForLock()) { // A global convention does not add this tag.
                    observation.lowCardinalityKeyValue(LockConvention.outcomeTag(context));
                }
                result.failure()
                        .map(failure -> hasKeysInSpans ? failure : new FailedCallException(context.errorType()))
                        .ifPresent(observation::error);
            } finally {
                observation.stop();
            }
        };
    }

    /** Marks a span as failed without recording the real exception, whose message may contain keys. */
    private static final class FailedCallException extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1L;

        FailedCallException(String errorType) {
            super(errorType, null, false, false);
        }
    }
}
