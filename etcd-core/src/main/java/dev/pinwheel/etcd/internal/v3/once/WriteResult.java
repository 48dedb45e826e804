package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Futures;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.concurrent.CompletableFuture;

/** What the caller of a write gets, and what later writes wait for. Only the first result counts. */
final class WriteResult {
    private final OnceFailures failures;
    private final CompletableFuture<Ending> forCaller = new CompletableFuture<>();
    private final CompletableFuture<Boolean> settled = new CompletableFuture<>();

    WriteResult(OnceFailures failures) {
        this.failures = failures;
    }

    CompletableFuture<Ending> forCaller() {
        return forCaller;
    }

    /** See {@link PendingWrite#settled}. */
    CompletableFuture<Boolean> settled() {
        return settled;
    }

    /** It is known whether the caller's writes were applied. */
    void settle(boolean hasWritten) {
        settled.complete(hasWritten);
    }

    /** The transaction was applied, settled and answered. */
    void applied(Txn.Result result) {
        forCaller.complete(() -> result);
    }

    /** The transaction was applied and settled, but its answer was lost. Reads the result from the history. */
    void applied(LostResult lost, KvOperations view, Calls calls) {
        long revision = lost.header().revision();
        if (!lost.canBeRead()) {
            forCaller.complete(failures.withoutResult(revision, settled.join(), null));
            return;
        }
        Futures.whenDone(
                calls.startInBackground(lost.steps(view)),
                (read, failure) -> forCaller.complete(
                        failure == null ? () -> read : failures.withoutResult(revision, settled.join(), failure)),
                this::broken);
    }

    /** The write was not applied, and never will be. */
    void notApplied(Ending why) {
        settled.complete(false);
        forCaller.complete(why);
    }

    /** The caller does not wait any longer, and it is not known yet whether the write was applied. */
    void stillOpen(Calls calls) {
        forCaller.complete(failures.unsettled(settled, calls));
    }

    /** The client cannot find out whether the write was applied, because the history of its guard was compacted. */
    void unknown(String guard) {
        settled.completeExceptionally(
                new IllegalStateException("this client cannot find out whether the write was applied: its guard "
                        + guard + " was deleted, and the cluster has compacted the revisions that would show it"));
        forCaller.complete(failures.unknown(settled, guard));
    }

    /** The write cannot go on, for example because the client was closed. */
    void broken(Throwable cause) {
        settled.completeExceptionally(new IllegalStateException(
                "the client cannot find out whether the write was applied: " + cause.getMessage(), cause));
        boolean isNotApplied = !settled.isCompletedExceptionally() && !settled.join();
        forCaller.complete(isNotApplied ? failures.notApplied(cause) : failures.broken(cause, settled));
    }
}
