package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.EtcdException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * An operation that has not started: one {@link ApiCall}, or several steps in a row. The blocking API and the one with
 * futures pass the same steps to {@link Calls}.
 */
@FunctionalInterface
public interface Steps<T> {

    /** Starts the work. {@link CallOptions#callbacks} completes the future, and cancelling it ends the work. */
    CompletableFuture<T> start(CallOptions options);

    /** Returns a last step, which only has the result. */
    static <T> Steps<T> done(T result) {
        return options -> CompletableFuture.completedFuture(result);
    }

    /** Returns the same steps with a converted result. */
    default <R> Steps<R> map(Function<T, R> conversion) {
        return then(value -> done(conversion.apply(value)));
    }

    /** Returns steps that go on after a success. */
    default <R> Steps<R> then(Function<T, Steps<R>> next) {
        return then(next, failure -> {
            throw failure;
        });
    }

    /** Returns steps that also go on after a failure, unless {@code orElse} throws. */
    default <R> Steps<R> then(Function<T, Steps<R>> next, Function<EtcdException, Steps<R>> orElse) {
        return new StepSequence.Link<>(this, next, orElse);
    }
}
