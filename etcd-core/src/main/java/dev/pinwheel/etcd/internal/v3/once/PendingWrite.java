package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.v3.join.StopReason;
import java.util.concurrent.CompletableFuture;

/** A write that its caller waits for. Thread-safe. */
interface PendingWrite {

    /**
     * Starts the write. Throws nothing.
     *
     * @param granted completes when the leases of its keys exist. If it fails, the write ends with that failure
     */
    void start(CompletableFuture<?> granted);

    /** Ends the caller's wait. The client finds out in the background whether the write was applied. */
    void giveUp(StopReason reason);

    /**
     * Returns the result for the caller. If the future is still incomplete at {@link #giveUp}, it completes soon
     * afterwards.
     */
    CompletableFuture<DeferredResult> result();

    /** Completes when it is known whether the caller's writes were applied. Fails if the client cannot find out. */
    CompletableFuture<Boolean> settled();
}
