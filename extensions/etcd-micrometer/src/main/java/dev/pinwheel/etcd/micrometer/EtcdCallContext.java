package dev.pinwheel.etcd.micrometer;

import dev.pinwheel.etcd.CallObserver.Call;
import dev.pinwheel.etcd.CallObserver.Result;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.v2.keys.KeysException;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The observation context of one call, for use in conventions, predicates and handlers. */
public final class EtcdCallContext extends SenderContext<Call> {
    private final Call call;
    private final String clientName;
    private volatile @Nullable Result result;

    EtcdCallContext(Call call, String clientName) {
        // Extend SenderContext only to get spans of kind CLIENT. The setter is a no-op, because the client does not
        // send trace headers.
        super((carrier, header, value) -> {}, Kind.CLIENT);
        this.call = call;
        this.clientName = clientName;
        setCarrier(call);
        setRemoteServiceName("etcd");
    }

    /** Returns the call. */
    public Call call() {
        return call;
    }

    /** Returns the name set with {@link EtcdMetrics#withClientName}. */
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
        return failure == null ? "none" : failure.getClass().getSimpleName();
    }

    void ended(Result result) {
        this.result = result;
    }
}
