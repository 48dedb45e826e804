package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.engine.CallExceptions;
import dev.pinwheel.etcd.internal.engine.CallFuture;
import dev.pinwheel.etcd.internal.engine.CallOptions;
import dev.pinwheel.etcd.internal.engine.Caller;
import dev.pinwheel.etcd.internal.engine.Futures;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.engine.Timer;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Runs a write for a caller, who waits for its result until the deadline. The write goes on after its caller has left.
 *
 * @param subject what messages call the write
 * @param conversion turns the result into that of the caller
 */
record OnceWork(
        ExactlyOnce client,
        Object subject,
        Function<CallOptions, PendingWrite> newWrite,
        UnaryOperator<Txn.Result> conversion)
        implements Steps<Txn.Result> {

    @Override
    public CompletableFuture<Txn.Result> start(CallOptions options) {
        client.requireOpen();
        if (options.isInterrupted()) {
            return CompletableFuture.failedFuture(CallExceptions.interruptedBefore(subject));
        }
        PendingWrite write = newWrite.apply(options);
        // Code that depends on the future runs while it is being cancelled. A write that it starts has to wait.
        CallFuture<Txn.Result> future =
                new CallFuture<>(() -> client.givenUp(write), () -> write.giveUp("its future was cancelled"));
        options.onInterrupt(() -> write.giveUp(Caller.INTERRUPTED));
        Timer.Task late = options.deadline()
                .map(until -> client.timer().after(until.left(), () -> write.giveUp("")))
                .orElse(Timer.Task.NEVER);
        Futures.onSuccess(write.result(), ending -> {
            late.cancel();
            options.callbacks().execute(() -> complete(future, ending));
        });
        client.whenEarlierAreSettled(write::start);
        return future;
    }

    private void complete(CompletableFuture<Txn.Result> future, Ending ending) {
        try {
            future.complete(conversion.apply(ending.result()));
        } catch (RuntimeException failure) {
            future.completeExceptionally(failure);
        }
    }
}
