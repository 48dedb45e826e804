package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.v3.Retries;
import dev.pinwheel.etcd.internal.v3.WorkFailures;
import java.util.concurrent.CompletableFuture;

/** A value to write to a {@link ManagedKey}, with the future on which its caller waits. Not thread-safe. */
final class PendingUpdate {
    private final Bytes value;
    private final Retries retries;
    private final CompletableFuture<UpdateResult> done = new CompletableFuture<>();
    private boolean hasBegun;
    private boolean isInDoubt;
    private boolean isSending;

    PendingUpdate(Bytes value, Retries retries) {
        this.value = value;
        this.retries = retries;
    }

    Bytes value() {
        return value;
    }

    Retries retries() {
        return retries;
    }

    /** Returns the future that the caller waits on. The caller may cancel it. */
    CompletableFuture<UpdateResult> done() {
        return done;
    }

    /**
     * Marks the update as started. Returns the {@link Calls} to send its requests with, so that they share its
     * deadline.
     */
    Calls begin() {
        hasBegun = true;
        return retries.calls();
    }

    boolean hasBegun() {
        return hasBegun;
    }

    void onSending() {
        isSending = true;
    }

    /** Records the end of a request, and whether etcd may have applied it. */
    void onRequestEnded(boolean mayBeApplied) {
        isSending = false;
        isInDoubt |= mayBeApplied;
    }

    /**
     * Returns {@code UNKNOWN} if any of the update's requests may have been applied, and {@code NOT_APPLIED} otherwise.
     */
    Outcome outcome() {
        return isInDoubt || isSending ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
    }

    void fail(Throwable failure) {
        done.completeExceptionally(outcome() == Outcome.UNKNOWN ? WorkFailures.unknown(failure) : failure);
    }
}
