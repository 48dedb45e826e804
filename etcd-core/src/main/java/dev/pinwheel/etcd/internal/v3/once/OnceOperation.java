package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.engine.CallContext;
import dev.pinwheel.etcd.internal.engine.CallFuture;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.protocol.CallExceptions;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.v3.join.StopReason;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Runs a write for a caller, who waits for its result until the deadline. If the caller stops waiting, the client finds
 * out in the background whether the write was applied.
 *
 * @param subject the description of the write in exception messages
 * @param grants grants the leases of the write's keys
 * @param conversion turns etcd's result into the result that the caller expects
 */
record OnceOperation(
        ExactlyOnce client,
        Object subject,
        Steps<?> grants,
        Function<CallContext, PendingWrite> newWrite,
        UnaryOperator<Txn.Result> conversion)
        implements Steps<Txn.Result> {

    @Override
    public CompletableFuture<Txn.Result> start(CallContext context) {
        client.requireOpen();
        if (context.isInterrupted()) {
            return CompletableFuture.failedFuture(CallExceptions.interruptedBefore(subject));
        }
        CompletableFuture<?> granted = grants.start(context.withThreads(Runnable::run, Optional.empty())
                .withDeadline(context.deadline().map(until -> forGrants(until, context))));
        CallContext ofWrite = TimeLimits.withStartupTime(context);
        PendingWrite write = newWrite.apply(ofWrite);
        // Cancelling the future runs its dependent stages, which may start new writes. So tell WriteOrder first, which
        // makes those writes wait for this one.
        CallFuture<Txn.Result> future = new CallFuture<>(
                () -> client.order().onGivenUp(write), () -> write.giveUp(StopReason.FUTURE_CANCELLED));
        context.onInterrupt(why -> write.giveUp(new StopReason.Cancelled(why)));
        Timer.Task late = ofWrite.deadline()
                .map(until ->
                        client.calls().timer().after(until.left(), () -> write.giveUp(StopReason.DEADLINE_PASSED)))
                .orElse(Timer.Task.NEVER);
        Futures.whenDone(
                write.result(),
                (ending, _) -> {
                    late.cancel();
                    granted.cancel(true);
                    context.callbacks().execute(() -> complete(future, ending));
                },
                thrown -> {
                    Futures.log(thrown);
                    complete(future, write.result().join());
                });
        client.order().start(write, () -> write.start(granted));
        return future;
    }

    /**
     * Returns the deadline for granting the leases of the write's keys. It is normally slightly earlier than the
     * write's deadline, so that the caller sees the grant's more informative failure. During an overload it is
     * {@link TimeLimits#forWriting}, so that load shedding judges the grants and the write by the same deadline (F22).
     */
    private static Deadline forGrants(Deadline ofWrite, CallContext context) {
        return context.shared().overload().isOn()
                ? TimeLimits.of(Optional.of(ofWrite)).forWriting().orElseThrow()
                : ofWrite.withReserve();
    }

    private void complete(CallFuture<Txn.Result> future, DeferredResult ending) {
        Futures.guard(() -> future.succeed(conversion.apply(ending.result())), future::fail);
    }
}
