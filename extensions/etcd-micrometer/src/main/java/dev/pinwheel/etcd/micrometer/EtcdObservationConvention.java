package dev.pinwheel.etcd.micrometer;

import dev.pinwheel.etcd.CallObserver.Result;
import dev.pinwheel.etcd.EndpointFailure;
import io.micrometer.common.KeyValues;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationConvention;
import java.util.stream.Collectors;

/**
 * Names and tags the timers and spans of calls. The default tags follow OpenTelemetry's database conventions. The timer
 * does not have OpenTelemetry's name, because Prometheus could not keep it beside an SQL library's timer with other
 * tags.
 *
 * <p>Lock acquisitions get the same tags plus {@code outcome}. Their timer is always named
 * {@code etcd.client.lock.acquire}.
 */
public interface EtcdObservationConvention extends ObservationConvention<EtcdCallContext> {

    @Override
    default boolean supportsContext(Observation.Context context) {
        return context instanceof EtcdCallContext;
    }

    /** Returns the name of the timer. */
    @Override
    default String getName() {
        return "etcd.client.operation.duration";
    }

    /** Returns the name of the span. */
    @Override
    default String getContextualName(EtcdCallContext context) {
        return context.call().operation();
    }

    /**
     * Returns the tags for both the timer and the span. Prometheus requires the same tag keys for every call. Spans
     * omit {@code error.type=none}.
     */
    @Override
    default KeyValues getLowCardinalityKeyValues(EtcdCallContext context) {
        return KeyValues.of(
                "client", context.clientName(),
                "db.operation.name", context.call().operation(),
                "db.system.name", "etcd",
                "error.type", context.errorType());
    }

    /** Returns the attributes that only the span has. */
    @Override
    default KeyValues getHighCardinalityKeyValues(EtcdCallContext context) {
        return context.result()
                .map(result -> result.endpoint()
                        .map(ServerTags::of)
                        .orElse(KeyValues.empty())
                        .and(failedAttempts(result)))
                .orElse(KeyValues.empty());
    }

    // Use an attribute rather than observation events. Micrometer would create a counter for events, and timestamp them
    // all at the end of the call.
    private static KeyValues failedAttempts(Result result) {
        if (result.failedAttempts().isEmpty()) {
            return KeyValues.empty();
        }
        return KeyValues.of(
                "etcd.attempts.failed",
                result.failedAttempts().stream()
                        .map(attempt -> attempt.endpoint() + ": " + kindOf(attempt))
                        .collect(Collectors.joining("; ")));
    }

    /**
     * Names the kind of failure. Avoids the failure's description, which may quote a server message that contains a
     * key.
     */
    private static String kindOf(EndpointFailure attempt) {
        String type = attempt.getClass().getSimpleName();
        if (attempt instanceof EndpointFailure.NotSent notSent) {
            return type + " " + notSent.error().kind();
        }
        return attempt instanceof EndpointFailure.Interrupted lost
                ? type + " " + lost.error().kind()
                : type;
    }
}
