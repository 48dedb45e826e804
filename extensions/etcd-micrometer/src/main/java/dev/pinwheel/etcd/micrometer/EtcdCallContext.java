package dev.pinwheel.etcd.micrometer;

import dev.pinwheel.etcd.CallObserver.Call;
import dev.pinwheel.etcd.CallObserver.Result;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.v2.keys.KeysException;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The context of the observation of one call, for conventions, predicates and handlers. */
public final class EtcdCallContext extends SenderContext<Call> {
    private final Call call;
    private final String clientName;
    private volatile @Nullable Result result;

    EtcdCallContext(Call call, String clientName) {
        // Only a sender's span gets the kind CLIENT. The client sends no trace headers.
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

    /** Returns the name of {@link EtcdMetrics#withClientName}. */
    public String clientName() {
        return clientName;
    }

    /** Returns how the call has ended; empty while it runs. */
    public Optional<Result> result() {
        return Optional.ofNullable(result);
    }

    /**
     * Returns the {@link RefusedException.Reason} of a refusal, {@code COMPARE_FAILED} for a false condition of the v2
     * API, the simple name of another exception, or {@code none}.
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
