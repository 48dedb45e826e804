package dev.pinwheel.etcd.micrometer;

import static java.util.Objects.requireNonNullElse;

import dev.pinwheel.etcd.CallObserver.Call;
import dev.pinwheel.etcd.CallObserver.Result;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.v2.keys.KeysException;
import io.micrometer.common.KeyValue;
import io.micrometer.common.KeyValues;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The observation context of one call, for use in conventions, predicates and handlers. */
public final class EtcdCallContext extends SenderContext<Call> {
    private static final KeyValue NO_ERROR = KeyValue.of("error.type", "none");

    private final Call call;
    private final String clientName;
    private volatile @Nullable Result result;

    EtcdCallContext(Call call, String clientName) {
        // Extend SenderContext only to get spans of kind CLIENT. The setter is a no-op, because the client does not
        // send trace headers.
        super((_, _, _) -> {}, Kind.CLIENT);
        this.call = call;
        this.clientName = clientName;
        setCarrier(call);
        setRemoteServiceName("etcd");
    }

    /** Returns the call. */
    public Call call() {
        return call;
    }

    /** Returns the value of the {@code client} tag; see {@link EtcdMetrics#withClientName}. */
    public String clientName() {
        return clientName;
    }

    /** Returns the call's result, or empty while the call is running. */
    public Optional<Result> result() {
        return Optional.ofNullable(result);
    }

    /**
     * Returns the value of the {@code error.type} tag: {@code COMPARE_FAILED} for a failed v2 comparison, the
     * {@link RefusedException.Reason} for any other rejection, or the simple class name for other exceptions. Returns
     * {@code none} if the call has not failed.
     */
    public String errorType() {
        Throwable failure = result().flatMap(Result::failure).orElse(null);
        if (failure instanceof KeysException refusal && refusal.isCompareFailed()) {
            return refusal.code().name();
        }
        if (failure instanceof RefusedException refusal) {
            return refusal.reason().name();
        }
        return failure == null ? NO_ERROR.getValue() : failure.getClass().getSimpleName();
    }

    /**
     * Returns the name of the timer. Lock acquisitions keep their own timer, even under a global convention. Other
     * calls get the default name if the convention has none.
     */
    @Override
    public String getName() {
        return call.waitsForLock()
                ? LockConvention.NAME
                : requireNonNullElse(super.getName(), EtcdMetrics.DEFAULT_CONVENTION.getName());
    }

    /**
     * Returns the span's attributes. Unlike the timer's tags, they omit {@code error.type} unless the call failed,
     * because some tracing services count every span with that attribute as an error.
     */
    @Override
    public KeyValues getAllKeyValues() {
        return KeyValues.of(super.getAllKeyValues().stream()
                .filter(tag -> !tag.equals(NO_ERROR))
                .toList());
    }

    void ended(Result result) {
        this.result = result;
    }
}
