package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.engine.CallFuture;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.runtime.ClientClosed;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.RestatedFailures;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Runs one {@code Kv.putAll} call. A failure's outcome covers all the puts, not just one batch. Not thread-safe. */
final class PutAll {
    private final Calls calls;
    private final KvView view;
    private final Batches batches;
    private long written;

    PutAll(Calls calls, KvView view, Iterable<Put> puts) {
        this.calls = calls;
        this.view = view;
        this.batches = new Batches(puts);
    }

    /** Writes all batches, blocking until done. The calling thread iterates over the puts between requests. */
    void run() {
        for (List<Operation> batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
            try {
                calls.await(write(batch, !batches.hasLeftOver()));
            } catch (IllegalStateException closed) {
                throw afterClose(closed);
            }
        }
    }

    /** Writes all batches asynchronously. The thread that completes one batch builds the next. */
    @SuppressWarnings("NullAway") // Void has no other value.
    CompletableFuture<Void> start() {
        CompletableFuture<Boolean> all = calls.start(Steps.done(true).then(_ -> rest()));
        CallFuture<Void> end = (CallFuture<Void>) all.<Void>newIncompleteFuture(); // Cancelling it aborts the steps.
        Futures.whenDone(
                all,
                (_, failure) -> end.finish(
                        null,
                        failure instanceof IllegalStateException closed && ClientClosed.is(closed)
                                ? afterClose(closed)
                                : failure),
                end::fail);
        return end;
    }

    private Steps<Boolean> rest() {
        List<Operation> batch = nextBatch();
        return batch.isEmpty()
                ? Steps.done(true)
                : write(batch, !batches.hasLeftOver()).then(_ -> rest());
    }

    /**
     * Returns the next batch. The iterator may be backed by a scan, so its failures are restated to account for the
     * batches already written.
     */
    private List<Operation> nextBatch() {
        try {
            return batches.next();
        } catch (EtcdException failure) {
            throw ofWholeCall(failure, false);
        }
    }

    /** Writes a batch, and splits it in half if etcd rejects it as too large. */
    private Steps<Boolean> write(List<Operation> batch, boolean isLast) {
        Txn txn = Txn.when().then(batch.toArray(Operation[]::new));
        // Commit inside then(), so that a synchronous LockLostException also reaches the failure handler below.
        Steps<Txn.Result> commit = Steps.done(txn).then(this::commit);
        return commit.then(
                _ -> {
                    written += batch.size();
                    return Steps.done(true);
                },
                failure -> {
                    boolean isTooLarge =
                            Refusals.is(failure, Reason.TOO_LARGE) && failure.outcome() == Outcome.NOT_APPLIED;
                    if (!isTooLarge || batch.size() == 1) {
                        throw ofWholeCall(failure, isLast);
                    }
                    int middle = batch.size() / 2;
                    return write(batch.subList(0, middle), false)
                            .then(_ -> write(batch.subList(middle, batch.size()), isLast));
                });
    }

    /** Grants the batch's leases and then commits it, with a separate deadline for each phase (F11). */
    private Steps<Txn.Result> commit(Txn batch) {
        TimedKeys timed = new TimedKeys(view.services());
        Txn leased = timed.lease(batch);
        Steps<Txn.Result> commit = timed.using(leased, view.commit(leased));
        return withOwnDeadline(timed.grants()).then(_ -> withOwnDeadline(commit));
    }

    private <T> Steps<T> withOwnDeadline(Steps<T> request) {
        return context -> request.start(context.withDeadline(calls.newDeadline()));
    }

    private RuntimeException afterClose(IllegalStateException closed) {
        if (written == 0) {
            return closed;
        }
        EtcdException unsent = new CallCancelledException(String.valueOf(closed.getMessage()), Outcome.NOT_APPLIED);
        unsent.addSuppressed(closed);
        return ofWholeCall(unsent, false);
    }

    private EtcdException ofWholeCall(EtcdException failure, boolean isLast) {
        boolean isFirst = written == 0;
        if (isFirst && (isLast || failure.outcome() == Outcome.NOT_APPLIED)) {
            return failure;
        }
        String message = "putAll may have been partially applied, outcome UNKNOWN: the first " + written
                + " puts were written before this failure: " + RestatedFailures.headline(failure);
        CompletableFuture<Boolean> wasApplied = failure.wasApplied().thenApply(isApplied -> {
            if (isApplied ? isLast : isFirst) {
                return isApplied;
            }
            throw new IllegalStateException("putAll was only partially applied. Call it again");
        });
        return RestatedFailures.of(failure, message, wasApplied);
    }
}
