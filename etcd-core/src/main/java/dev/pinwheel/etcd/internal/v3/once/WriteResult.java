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

/** What the caller of a write gets, and what later writes wait for. Only the first result counts. */
final class WriteResult {
    private final OnceRequests requests;
    private final OnceFailures failures;
    private final CompletableFuture<DeferredResult> forCaller = new CompletableFuture<>();
    private final CompletableFuture<Boolean> settled = new CompletableFuture<>();

    // Only the steps of the write use the fields below.
    private Optional<Txn.Result> lastResult = Optional.empty(); // The last one to a copy of the write.
    private List<OperationResult> lockReads = List.of(); // Of that answer.
    private boolean isAnswered; // Whether that copy is the one that was applied.
    private boolean isOwnDeletion; // Whether the client may have deleted the guard itself.
    private boolean isWanted = true;
    private CompletableFuture<?> reading = CompletableFuture.completedFuture(true); // Of a lost result.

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

    /** Keeps what a reply says about the result. */
    void add(Request asked, RequestResult response) {
        if (asked == Request.WRITE || lastResult.isEmpty()) {
            lastResult = response.result().or(() -> lastResult);
            lockReads = response.reads();
        }
        isAnswered = asked == Request.WRITE && response.observation() instanceof GuardObservation.Changed;
        isOwnDeletion |= asked == Request.DELETE_GUARD
                && (response.isRepeated() || response.observation() == GuardObservation.Plain.UNANSWERED);
    }

    /** The transaction was applied. If its answer was lost, reads the result from the history. */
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

    /** The caller has left, so a lost result is not read. Later writes would wait for that read after a joined put. */
    void markUnwanted() {
        isWanted = false;
    }

    /** The caller has cancelled the write, and does not wait for a result that is being read from the history. */
    void stopReading(Calls calls) {
        if (!reading.isDone()) {
            endInDoubt(calls);
            reading.cancel(true);
        }
    }

    /** Returns the ending after conditions that did not hold. With locks, only theirs can keep the guard unchanged. */
    DeferredResult failedConditions() {
        return () -> {
            if (requests.locks().isEmpty()) {
                return lastResult.orElseThrow();
            }
            throw requests.locks().lost(lockReads, Outcome.NOT_APPLIED);
        };
    }

    /** The write was not applied, and never will be. The caller learns why later. */
    void settleAsNotApplied() {
        settled.complete(false);
    }

    /** The write was not applied, and never will be. */
    void onNotApplied(DeferredResult why) {
        settled.complete(false);
        forCaller.complete(why);
    }

    /** The caller does not wait any longer, and it is not known yet whether the write was applied. */
    void endInDoubt(Calls calls) {
        forCaller.complete(failures.unsettled(settled, calls));
    }

    /** The client cannot find out whether the write was applied, because the history of its guard is missing. */
    void onUnknown(String guard) {
        String why = failures.whyUnknown(guard, isOwnDeletion);
        settled.completeExceptionally(
                new IllegalStateException("this client cannot find out whether the write was applied: " + why));
        forCaller.complete(failures.unknown(settled, why));
    }

    /** The write cannot go on, for example because the client was closed. */
    void onInternalError(Throwable cause) {
        settled.completeExceptionally(new IllegalStateException(
                "the client cannot find out whether the write was applied: " + cause.getMessage(), cause));
        boolean isNotApplied = !settled.isCompletedExceptionally() && !settled.join();
        forCaller.complete(isNotApplied ? failures.notApplied(cause) : failures.internalError(cause, settled));
    }
}
