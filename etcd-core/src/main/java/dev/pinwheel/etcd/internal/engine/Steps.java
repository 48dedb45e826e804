package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.EtcdException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * An operation that has not started: one {@link ApiCall}, or several steps in a row. The blocking API and the
 * asynchronous API pass the same steps to {@link Calls}, so each operation is written only once.
 */
@FunctionalInterface
public interface Steps<T> {

    /**
     * Starts the operation. The returned future is completed on the {@linkplain CallContext#callbacks callback
     * executor}. Cancelling the future aborts the operation.
     */
    CompletableFuture<T> start(CallContext context);

    /** Returns a final step, which sends nothing and yields this result. */
    static <T> Steps<T> done(T result) {
        return _ -> CompletableFuture.completedFuture(result);
    }

    /** Returns an operation that runs this one and then converts its result. */
    default <R> Steps<R> map(Function<T, R> conversion) {
        return then(value -> done(conversion.apply(value)));
    }

    /**
     * Returns an operation that runs this one and, if it succeeds, continues with the steps that {@code next} returns.
     */
    default <R> Steps<R> then(Function<T, Steps<R>> next) {
        return then(next, failure -> {
            throw failure;
        });
    }

    /**
     * Like {@link #then(Function)}, but after an {@link EtcdException} the operation continues with the steps that
     * {@code orElse} returns. {@code orElse} can throw to fail the operation.
     */
    default <R> Steps<R> then(Function<T, Steps<R>> next, Function<EtcdException, Steps<R>> orElse) {
        return new StepSequence.Link<>(this, next, orElse);
    }
}
