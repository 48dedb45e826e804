package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Runs {@link Steps} in a row as one future. The thread that ends a step starts the next one. */
final class StepSequence<T> {

    /** A step, and what follows its success or its failure. */
    record Link<A, T>(Steps<A> first, Function<A, Steps<T>> next, Function<EtcdException, Steps<T>> orElse)
            implements Steps<T> {
        @Override
        public CompletableFuture<T> start(CallOptions options) {
            StepSequence<T> sequence = new StepSequence<>(options);
            sequence.run(this);
            return sequence.result;
        }
    }

    private final CallOptions options;
    private final CallFuture<T> result = new CallFuture<>(this::beforeCancel, () -> this.running.cancel(true));
    private volatile CompletableFuture<?> running = result;
    private volatile boolean isGivenUp;

    private StepSequence(CallOptions options) {
        this.options = options;
    }

    private <A> void run(Link<A, T> link) {
        Futures.whenDone(
                start(link.first()),
                (value, failure) -> {
                    if (failure == null) {
                        goOn(link.next().apply(value));
                    } else if (failure instanceof EtcdException known) {
                        goOn(link.orElse().apply(known));
                    } else {
                        result.fail(failure);
                    }
                },
                result::fail);
    }

    private void goOn(Steps<T> rest) {
        if (rest instanceof Link<?, T> link) {
            run(link); // Not as a sequence of its own: the ends of thousands of them would overflow the stack.
        } else {
            Futures.whenDone(start(rest), result::finish);
        }
    }

    private <A> CompletableFuture<A> start(Steps<A> step) {
        if (isGivenUp) {
            return CompletableFuture.failedFuture(new CancellationException());
        }
        CompletableFuture<A> started = step.start(options);
        running = started;
        if (isGivenUp) {
            started.cancel(true); // The sequence has ended early while the step began.
        }
        return started;
    }

    private void beforeCancel() {
        isGivenUp = true;
        if (running instanceof CallFuture<?> call) {
            call.beforeCancel();
        }
    }
}
