package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.internal.engine.Futures;
import dev.pinwheel.etcd.internal.v3.lease.KeptLease;
import java.util.concurrent.CompletableFuture;

/**
 * The first place in a queue, until it is lost or given up. Thread-safe.
 *
 * @param token the revision at which the holder has entered the queue (L4)
 * @param keyDeletion completes when the holder's key is deleted
 * @param loss completes with the reason when the place is lost. What depends on it must not block
 */
record Holding(
        LockQueue queue,
        KeptLease lease,
        long token,
        CompletableFuture<Void> keyDeletion,
        CompletableFuture<String> loss) {

    static Holding of(LockQueue queue, KeptLease lease, long token, CompletableFuture<Void> keyDeletion) {
        CompletableFuture<String> loss = new CompletableFuture<>();
        Futures.onSuccess(lease.loss(), loss::complete);
        Futures.onSuccess(keyDeletion, done -> loss.complete("its key was deleted"));
        return new Holding(queue, lease, token, keyDeletion, loss);
    }

    /** Whether the place is certain to be held. */
    boolean isHeld() {
        return lease.isAlive() && !loss.isDone();
    }
}
