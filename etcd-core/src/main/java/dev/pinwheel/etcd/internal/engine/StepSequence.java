package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Runs the {@link Steps} of an operation one after the other, and gives them one future. The thread that completes a
 * step starts the next step.
 */
final class StepSequence<T> {

    /** A step, with the functions that choose the next steps after its success and after its failure. */
    record Link<A, T>(Steps<A> first, Function<A, Steps<T>> next, Function<EtcdException, Steps<T>> orElse)
            implements Steps<T> {
        @Override
        public CompletableFuture<T> start(CallContext context) {
            StepSequence<T> sequence = new StepSequence<>(context);
            sequence.run(this);
            return sequence.result;
        }
    }

    private final CallContext context;
    private final CallFuture<T> result = new CallFuture<>(this::beforeCancel, () -> this.running.cancel(true));
    private volatile CompletableFuture<?> running = result;
    private volatile boolean isAbandoned;

    private StepSequence(CallContext context) {
        this.context = context;
    }

    private <A> void run(Link<A, T> link) {
        Futures.whenDone(
                start(link.first()),
                (value, failure) -> {
                    if (failure == null) {
                        continueWith(link.next().apply(value));
                    } else if (failure instanceof EtcdException known) {
                        continueWith(link.orElse().apply(known));
                    } else {
                        result.fail(failure);
                    }
                },
                result::fail);
    }

    private void continueWith(Steps<T> rest) {
        if (rest instanceof Link<?, T> link) {
            // Continue in this sequence instead of nesting a new one. Completing thousands of nested sequences would
            // overflow the stack.
            run(link);
        } else {
            Futures.whenDone(start(rest), result::finish);
        }
    }

    private <A> CompletableFuture<A> start(Steps<A> step) {
        if (isAbandoned) {
            return CompletableFuture.failedFuture(new CancellationException());
        }
        CompletableFuture<A> started = step.start(context);
        running = started;
        if (isAbandoned) {
            started.cancel(true); // The sequence was cancelled while the step was starting.
        }
        return started;
    }

    private void beforeCancel() {
        isAbandoned = true;
        if (running instanceof CallFuture<?> call) {
            call.beforeCancel();
        }
    }
}
