package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.v3.join.StopReason;
import java.util.concurrent.CompletableFuture;

/** A write in progress, as seen by its caller. Thread-safe. */
interface PendingWrite {

    /**
     * Starts the write. Never throws.
     *
     * @param granted completes when the leases for the write's keys have been granted. If it fails, so does the write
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
