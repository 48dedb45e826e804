package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Applied;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Request;
import dev.pinwheel.etcd.v3.kv.OperationResult;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The two futures of a write: the result for its caller, and whether it was applied. Each completes only once. */
final class WriteResult {
    private final OnceRequests requests;
    private final OnceFailures failures;
    private final CompletableFuture<DeferredResult> forCaller = new CompletableFuture<>();
    private final CompletableFuture<Boolean> settled = new CompletableFuture<>();

    // Only the tasks of the write's mailbox use the fields below.

    // The result of the last WRITE request that received a response. Until then, this holds the result of another
    // request, which is used only for its header.
    private Optional<Txn.Result> lastResult = Optional.empty();
    // The guard and lock keys as read by the last WRITE request, if its conditions failed.
    private List<OperationResult> lockReads = List.of();
    private boolean isAnswered; // Whether lastResult comes from the request that applied the write.
    private boolean isOwnDeletion; // Whether the client may have deleted the guard itself.
    private boolean isWanted = true;
    // The read that rebuilds the write's result from etcd's history if its response was lost.
    private CompletableFuture<?> reading = CompletableFuture.completedFuture(true);

    WriteResult(OnceRequests requests, OnceFailures failures) {
        this.requests = requests;
        this.failures = failures;
    }

    CompletableFuture<DeferredResult> forCaller() {
        return forCaller;
    }

    /** See {@link PendingWrite#settled}. */
    CompletableFuture<Boolean> settled() {
        return settled;
    }

    /** Stores the parts of a response that are needed later to build the caller's result or exception. */
    void add(Request asked, RequestResult response) {
        if (asked == Request.WRITE || lastResult.isEmpty()) {
            lastResult = response.result().or(() -> lastResult);
            lockReads = response.reads();
        }
        isAnswered = asked == Request.WRITE && response.observation() instanceof GuardObservation.Changed;
        isOwnDeletion |= asked == Request.DELETE_GUARD
                && (response.isRepeated() || response.observation() == GuardObservation.Plain.UNANSWERED);
    }

    /** Completes an applied write. If its response was lost, reads the result from etcd's history. */
    void onApplied(Applied applied, Supplier<Calls> forHistory) {
        settled.complete(requests.writes(applied));
        Txn.Result known = lastResult.orElseThrow();
        if (isAnswered) {
            forCaller.complete(() -> known);
        } else {
            read(LostResult.of(requests.txn(), known.header(), applied), forHistory.get());
        }
    }

    private void read(LostResult lost, Calls calls) {
        long revision = lost.header().revision();
        if (!isWanted || !lost.canBeRead()) {
            forCaller.complete(failures.withoutResult(revision, settled.join(), null));
            return;
        }
        CompletableFuture<Txn.Result> started = calls.startInBackground(lost.steps(requests.view()));
        reading = started;
        Futures.whenDone(
                started,
                (read, failure) -> forCaller.complete(
                        failure == null ? () -> read : failures.withoutResult(revision, settled.join(), failure)),
                this::onInternalError);
    }

    /**
     * Records that the caller has stopped waiting. If the write's response is lost, its result is then not read from
     * etcd's history, because that read would delay later joined puts.
     */
    void markUnwanted() {
        isWanted = false;
    }

    /** If the write's result is being read from etcd's history, cancels that read and fails the call as cancelled. */
    void stopReading(Calls calls) {
        if (!reading.isDone()) {
            endInDoubt(calls);
            reading.cancel(true);
        }
    }

    /**
     * Returns the result of a write whose conditions failed. For a write that requires locks, the result throws
     * {@code LockLostException}: the caller's own conditions are in a nested transaction, so only a lock condition can
     * have failed.
     */
    DeferredResult failedConditions() {
        return () -> {
            if (requests.locks().isEmpty()) {
                return lastResult.orElseThrow();
            }
            throw requests.locks().lost(lockReads, Outcome.NOT_APPLIED);
        };
    }

    /** Records that the write was not applied, but does not yet complete the caller's result. */
    void settleAsNotApplied() {
        settled.complete(false);
    }

    /** Records that the write was not applied, and completes the caller's result with {@code why}. */
    void onNotApplied(DeferredResult why) {
        settled.complete(false);
        forCaller.complete(why);
    }

    /**
     * Fails the call with the outcome {@code UNKNOWN}. The exception's {@code wasApplied()} completes when the client
     * has found out the outcome.
     */
    void endInDoubt(Calls calls) {
        forCaller.complete(failures.unsettled(settled, calls));
    }

    /** Fails both futures, because the guard's history is missing and so the outcome can never be known. */
    void onUnknown(String guard) {
        String why = failures.whyUnknown(guard, isOwnDeletion);
        settled.completeExceptionally(
                new IllegalStateException("cannot determine whether the write was applied: " + why));
        forCaller.complete(failures.unknown(settled, why));
    }

    /** Fails the futures that are still incomplete, after an internal error or because the client was closed. */
    void onInternalError(Throwable cause) {
        settled.completeExceptionally(new IllegalStateException(
                "cannot determine whether the write was applied: " + cause.getMessage(), cause));
        boolean isNotApplied = !settled.isCompletedExceptionally() && !settled.join();
        forCaller.complete(isNotApplied ? failures.notApplied(cause) : failures.internalError(cause, settled));
    }
}
