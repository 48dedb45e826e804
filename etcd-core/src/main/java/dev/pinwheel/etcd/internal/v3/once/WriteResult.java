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
    // The result of the last answered WRITE request. Until there is one, another request's result supplies a header.
    private Optional<Txn.Result> lastResult = Optional.empty();
    private List<OperationResult> lockReads = List.of(); // The reads of the guard and locks in that response.
    private boolean isAnswered; // Whether lastResult comes from the request that applied the write.
    private boolean isOwnDeletion; // Whether the client may have deleted the guard itself.
    private boolean isWanted = true;
    private CompletableFuture<?> reading = CompletableFuture.completedFuture(true); // The read of a lost result.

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

    /** Keeps what a response says about the result. */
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

    /** Skips the read of a lost result, because the caller has left. That read would delay later joined puts. */
    void markUnwanted() {
        isWanted = false;
    }

    /** Cancels the read of a lost result, if one is running, and fails the call as cancelled. */
    void stopReading(Calls calls) {
        if (!reading.isDone()) {
            endInDoubt(calls);
            reading.cancel(true);
        }
    }

    /**
     * Returns the result of a write whose conditions did not hold. If the write requires locks, a lock was lost,
     * because the caller's own conditions are then in a nested transaction.
     */
    DeferredResult failedConditions() {
        return () -> {
            if (requests.locks().isEmpty()) {
                return lastResult.orElseThrow();
            }
            throw requests.locks().lost(lockReads, Outcome.NOT_APPLIED);
        };
    }

    /** Settles the write as not applied, but does not yet complete the caller's result. */
    void settleAsNotApplied() {
        settled.complete(false);
    }

    /** Settles the write as not applied, and gives the caller {@code why}. */
    void onNotApplied(DeferredResult why) {
        settled.complete(false);
        forCaller.complete(why);
    }

    /**
     * Fails the call with the outcome {@code UNKNOWN}. Its {@code wasApplied()} completes when the write is settled.
     */
    void endInDoubt(Calls calls) {
        forCaller.complete(failures.unsettled(settled, calls));
    }

    /** Fails both futures, because the guard's history is missing and so the outcome can never be known. */
    void onUnknown(String guard) {
        String why = failures.whyUnknown(guard, isOwnDeletion);
        settled.completeExceptionally(
                new IllegalStateException("this client cannot find out whether the write was applied: " + why));
        forCaller.complete(failures.unknown(settled, why));
    }

    /** Fails the futures that are still incomplete, after an internal error or because the client was closed. */
    void onInternalError(Throwable cause) {
        settled.completeExceptionally(new IllegalStateException(
                "the client cannot find out whether the write was applied: " + cause.getMessage(), cause));
        boolean isNotApplied = !settled.isCompletedExceptionally() && !settled.join();
        forCaller.complete(isNotApplied ? failures.notApplied(cause) : failures.internalError(cause, settled));
    }
}
