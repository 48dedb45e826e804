package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.v3.kv.Guard;
import dev.pinwheel.etcd.internal.v3.lease.LeaseUse;
import dev.pinwheel.etcd.internal.v3.lease.LossActions;
import dev.pinwheel.etcd.provider.RecipeSupport;
import java.util.concurrent.CompletableFuture;

/** One of several keys of a lease as a lock, such as a shard. Its owner watches and deletes the key. Thread-safe. */
final class ClaimedKey implements RecipeSupport.Claim, Guard {
    private final Queues queues;
    private final LeaseUse lease;
    private final String name;
    private final String key;
    private final long token;
    private final CompletableFuture<String> loss = new CompletableFuture<>();
    private final LossActions actions;
    private volatile boolean isClosed;

    ClaimedKey(Queues queues, LeaseUse lease, String name, String key, long token) {
        this.queues = queues;
        this.lease = lease;
        this.name = name;
        this.key = key;
        this.token = token;
        this.actions = LossActions.after(loss, queues.services().lease().notices());
    }

    @Override
    public long fencingToken() {
        if (!isHeld()) {
            throw lost(Outcome.NOT_APPLIED);
        }
        return token;
    }

    @Override
    public boolean isHeld() {
        return !isClosed && !loss.isDone() && lease.isAlive();
    }

    @Override
    public void onLost(Runnable action) {
        actions.add(action);
    }

    @Override
    public CompletableFuture<?> loss() {
        return loss;
    }

    @Override
    public void lose() {
        String reason = lease.lossReason().orElse("its key was deleted");
        if (!isClosed && loss.complete(reason)) {
            queues.calls().events().lockLost(name, toString(), reason);
        }
    }

    @Override
    public String guardKey() {
        return queues.namespace() + key;
    }

    @Override
    public LockLostException lost(Outcome outcome) {
        lose();
        return new LockLostException(
                "the " + this + " is no longer held, and another process may hold it: " + loss.getNow("it was closed"),
                outcome);
    }

    @Override
    public void close() {
        isClosed = true;
        actions.close();
    }

    @Override
    public String toString() {
        return "lock " + Bytes.utf8(key);
    }
}
