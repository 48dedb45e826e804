package dev.pinwheel.etcd.internal.v3;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.CallSequence;
import dev.pinwheel.etcd.internal.engine.Calls;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Work that takes several calls, as a value: its result, or the next call and what follows it. */
public sealed interface Plan<T> {

    /** The end of the work. */
    record Result<T>(T value) implements Plan<T> {}

    /** A part of the work that is a call, or takes several calls that it makes by itself. */
    interface Work<T> {
        /** Does it on this thread. */
        T await(Calls calls);

        /** Starts it. */
        CompletableFuture<T> start(Calls calls);
    }

    /** A single call. */
    record Call<T>(ApiCall<T> operation) implements Work<T> {
        @Override
        public T await(Calls calls) {
            return calls.await(operation);
        }

        @Override
        public CompletableFuture<T> start(Calls calls) {
            return calls.start(operation);
        }
    }

    /**
     * A part of the work, and what follows it.
     *
     * @param then what follows a success
     * @param orElse what follows a failure; can throw it
     */
    record Step<A, T>(Work<A> work, Function<A, Plan<T>> then, Function<EtcdException, Plan<T>> orElse)
            implements Plan<T> {

        /** A call. */
        public Step(ApiCall<A> call, Function<A, Plan<T>> then, Function<EtcdException, Plan<T>> orElse) {
            this(new Call<>(call), then, orElse);
        }

        private <R> Plan<R> followedBy(Function<T, Plan<R>> next) {
            return new Step<>(
                    work,
                    value -> then.apply(value).then(next),
                    failure -> orElse.apply(failure).then(next));
        }

        private Plan<T> next(Calls calls) {
            A value;
            try {
                value = work.await(calls);
            } catch (EtcdException failure) {
                return orElse.apply(failure);
            }
            return then.apply(value);
        }

        private void start(Calls calls, CallSequence<T> sequence) {
            sequence.step(work.start(calls), value -> then.apply(value).continueIn(sequence, calls), failure -> {
                if (!(failure instanceof EtcdException known)) {
                    return Optional.of(failure);
                }
                orElse.apply(known).continueIn(sequence, calls);
                return Optional.empty();
            });
        }
    }

    /** Returns a plan that is a single call. */
    static <T> Plan<T> of(ApiCall<T> call) {
        return call(call, Result::new);
    }

    /** Returns a plan that is a single piece of work. */
    static <T> Plan<T> of(Work<T> work) {
        return new Step<>(work, Result::new, failure -> {
            throw failure;
        });
    }

    /** Returns a plan that begins with a call. Its failure ends the work. */
    static <A, T> Plan<T> call(ApiCall<A> call, Function<A, Plan<T>> then) {
        return new Step<>(call, then, failure -> {
            throw failure;
        });
    }

    /** Returns a plan that goes on with another one. */
    default <R> Plan<R> then(Function<T, Plan<R>> next) {
        return this instanceof Step<?, T> step ? step.followedBy(next) : next.apply(((Result<T>) this).value());
    }

    /** Does the work on this thread. The calls share one deadline. */
    default T await(Calls calls) {
        Calls together = calls.asOne();
        Plan<T> next = this;
        while (next instanceof Step<?, T> step) {
            next = step.next(together);
        }
        return ((Result<T>) next).value();
    }

    /** Starts the work. The calls share one deadline. */
    default CompletableFuture<T> start(Calls calls) {
        Calls together = calls.asOne();
        return CallSequence.of(sequence -> continueIn(sequence, together));
    }

    private void continueIn(CallSequence<T> sequence, Calls calls) {
        if (this instanceof Step<?, T> step) {
            step.start(calls, sequence);
        } else {
            sequence.end(((Result<T>) this).value());
        }
    }
}
