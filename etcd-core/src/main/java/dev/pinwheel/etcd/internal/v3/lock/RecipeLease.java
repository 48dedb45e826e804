package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.internal.v3.WorkFailures;
import dev.pinwheel.etcd.internal.v3.lease.Handover;
import dev.pinwheel.etcd.internal.v3.lease.LeaseUse;
import dev.pinwheel.etcd.provider.RecipeSupport;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The lease of one contender or worker of {@code etcd-recipes}. Thread-safe. */
record RecipeLease(Queues queues, LeaseUse lease) implements RecipeSupport.OwnLease {

    @Override
    public long id() {
        return lease.id();
    }

    @Override
    public boolean isReused() {
        return lease.isReused();
    }

    @Override
    public boolean isAlive() {
        return lease.isAlive();
    }

    @Override
    public CompletableFuture<?> loss() {
        return lease.loss();
    }

    @Override
    public void markNotReusable() {
        lease.retire();
    }

    @Override
    public void waitsWith(String key, long revision) {
        lease.hasKey(queues.namespace() + key, revision);
    }

    @Override
    public Lock hold(String name, String key, long token, long revision) {
        lease.hasKey(queues.namespace() + key, token);
        CompletableFuture<Void> deletion = queues.deletion(key, token, revision);
        HeldPlace holding = HeldPlace.of(LockQueue.heldAt(name, key), lease, token, deletion);
        return Handover.of(
                () -> new HeldLock(queues, holding, new Throwable("acquired here")), () -> queues.discard(holding));
    }

    @Override
    public RecipeSupport.Claim claim(String name, String key, long token) {
        return new ClaimedKey(queues, lease, name, key, token);
    }

    @Override
    public void revoke(Optional<Duration> deadline) {
        end(deadline);
    }

    @Override
    public void discard() {
        lease.discard();
    }

    @Override
    public EtcdException abandon(EtcdException failure, Optional<Duration> deadline) {
        if (failure instanceof CallCancelledException) {
            discard(); // The caller wants to go on.
            return failure;
        } else if (queues.calls().isOutage(failure)) {
            discard(); // The revocation would not be answered either.
            return WorkFailures.unknown(failure);
        }
        return end(deadline) ? failure : WorkFailures.unknown(failure);
    }

    private boolean end(Optional<Duration> deadline) {
        CompletableFuture<Boolean> isGone =
                lease.revoke(deadline.map(queues.calls()::within).orElse(queues.calls()));
        queues.calls().runtime().awaitEnd(isGone);
        return isGone.join();
    }
}
