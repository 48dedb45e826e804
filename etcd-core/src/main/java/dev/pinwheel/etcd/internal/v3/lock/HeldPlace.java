package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.v3.lease.LeaseUse;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/**
 * The first place in a queue, until it is lost or given up. Thread-safe.
 *
 * @param token the revision at which the holder has entered the queue (L4)
 * @param keyDeletion completes when the holder's key is deleted
 * @param loss completes with the reason when the place is lost. What depends on it must not block
 */
record HeldPlace(
        LockQueue queue,
        LeaseUse lease,
        long token,
        CompletableFuture<Void> keyDeletion,
        CompletableFuture<String> loss) {

    static HeldPlace of(LockQueue queue, LeaseUse lease, long token, CompletableFuture<Void> keyDeletion) {
        lease.lockAcquired();
        HeldPlace holding = new HeldPlace(queue, lease, token, keyDeletion, new CompletableFuture<>());
        Futures.onSuccess(lease.loss(), reason -> holding.lose());
        // A late entry or a restore could leave a key on the lease, long before the application closes its lock.
        Futures.onSuccess(holding.loss, reason -> lease.discard());
        Futures.whenDone(keyDeletion, (done, failure) -> {
            if (failure == null) {
                holding.lose();
            } else if (!keyDeletion.isCancelled()) {
                holding.loss.complete(String.valueOf(failure.getMessage())); // A deletion would not be noticed.
            }
        });
        return holding;
    }

    /** Whether the place is certain to be held. */
    boolean isHeld() {
        return lease.isAlive() && !loss.isDone();
    }

    /** From now on, the deletion of the key is no loss. */
    void stopWatching() {
        keyDeletion.completeExceptionally(new Released());
    }

    /** Cancels a future without a stack trace, which would take longer than the rest of a release. */
    private static final class Released extends CancellationException {
        private static final long serialVersionUID = 1;

        @Override
        public synchronized Throwable fillInStackTrace() {
            return this;
        }
    }

    /** Marks the place as lost, unless that is known. */
    void lose() {
        loss.complete(lossReason());
    }

    /** Returns why the place is no longer held. A lost lease takes the key with it, so it is the better reason. */
    String lossReason() {
        return loss.getNow(lease.lossReason().orElse("its key was deleted"));
    }
}
