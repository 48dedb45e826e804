package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.engine.BackgroundWork;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.WorkFailures;
import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;
import dev.pinwheel.etcd.internal.v3.session.KeyRequests.Answer;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The {@link KeyHost} for a key that belongs to a session. Thread-safe.
 *
 * <p>The lease outlives the key, so a delayed write could recreate the key after it was closed. Each write therefore
 * requires that a marker key, the <i>fence</i>, is absent. {@link KeyRemoval} creates the fence if needed.
 */
final class SessionKeyHost implements KeyHost {
    private final ManagedSession session;
    private final Bytes name;
    private final KeyRequests requests;
    private final String fence;
    private final KeyRules rules;
    private final int size;
    private final ManagedKey managedKey;
    /** Completes when this key and all earlier keys with the same name are removed, and can no longer change etcd. */
    private final CompletableFuture<Void> gone = new CompletableFuture<>();

    private volatile CompletableFuture<Void> earlier = CompletableFuture.completedFuture(null);
    private volatile boolean isFenced = true;
    private volatile boolean hasWarned;

    SessionKeyHost(ManagedSession session, Put put, KeyRules rules) {
        this.session = session;
        this.name = put.keyBytes();
        this.requests = session.requestsFor(name).namedAfter(rules, name);
        this.fence = session.newFence();
        this.rules = rules;
        this.size = put.valueBytes().length();
        this.managedKey = new ManagedKey(session.services(), session.calls(), this, put, rules);
    }

    Bytes name() {
        return name;
    }

    ManagedKey managedKey() {
        return managedKey;
    }

    /** Returns the rules of an exclusive key. */
    ExclusiveKeyRules exclusiveRules() {
        return (ExclusiveKeyRules) rules;
    }

    /** Returns whether a claim is trying to create this key, and does not hold it yet. */
    boolean isBeingClaimed() {
        return rules instanceof ExclusiveKeyRules exclusive && exclusive.hold().isEmpty();
    }

    /**
     * Delays the first write until an earlier key with the same name is removed. Otherwise that removal could delete
     * the new key.
     */
    void waitForRemovalOf(SessionKeyHost other) {
        earlier = other.gone;
    }

    @Override
    public KeyRequests requests() {
        return requests;
    }

    @Override
    public boolean isShared() {
        return true;
    }

    @Override
    public CompletableFuture<ManagedLease> lease(Optional<Calls> caller) {
        CompletableFuture<ManagedLease> lease = new CompletableFuture<>();
        Futures.onSuccess(earlier, _ -> session.lease().supply(lease, caller.isPresent()));
        if (caller.isEmpty() || lease.isDone()) {
            return lease;
        }
        String what = "waiting for the session to " + (earlier.isDone() ? "obtain a lease" : "delete " + name);
        return caller.get().startInBackground(BackgroundWork.bounded(what, () -> lease));
    }

    @Override
    public CompletableFuture<Answer> write(KeyState state, Put put, ManagedLease lease, Optional<Calls> caller) {
        boolean mayFence = session.mayFence();
        Txn txn = mayFence ? state.write(put, Condition.missing(fence)) : state.write(put);
        if (!mayFence) {
            isFenced = false;
        }
        Steps<Answer> alone = requests.commit(txn).then(Steps::done, failure -> {
            if (mayFence && Refusals.is(failure, Reason.PERMISSION_DENIED) && !WorkFailures.mayBeApplied(failure)) {
                return withoutFence(state.write(put));
            }
            throw failure;
        });
        return caller.isPresent()
                ? caller.get().startInBackground(alone)
                : session.batches().write(txn, alone, lease);
    }

    /**
     * Retries a denied write without the fence condition. If that succeeds, the user only lacks permission for the
     * fence key, and the session stops using fences.
     */
    private Steps<Answer> withoutFence(Txn write) {
        isFenced = false;
        return requests.commit(write).map(answer -> {
            session.onFenceDenied();
            return answer;
        });
    }

    @Override
    public CompletableFuture<Answer> read() {
        return session.batches().read(requests, size);
    }

    @Override
    public void onSettled(ManagedLease lease) {
        hasWarned = false;
        session.onSettled(this, lease);
    }

    @Override
    public void onRewriteRefused(ManagedLease lease, Throwable refusal) {
        if (!hasWarned) {
            hasWarned = true;
            session.log()
                    .warn("rewriting " + name + " failed and will be retried until it succeeds: "
                            + refusal.getMessage());
        }
        if (Refusals.is(refusal, Reason.PERMISSION_DENIED)) {
            session.onSettled(this, lease); // One denied key must not prevent the session from recovering.
        }
    }

    @Override
    public CompletableFuture<Boolean> release(Optional<ManagedLease> lease, KeyState state, boolean mayArriveLate) {
        session.onKeyClosed(this);
        if (lease.isEmpty() || session.isClosed()) {
            onRemoved();
            return CompletableFuture.completedFuture(true);
        }
        if (mayArriveLate && !isFenced) {
            lease.get().lose(KeyRemoval.withoutFence(name));
        }
        Optional<String> needed = mayArriveLate ? Optional.of(fence) : Optional.empty();
        return new KeyRemoval(session, requests, lease.get(), needed, this::onRemoved).start(state);
    }

    private void onRemoved() {
        Futures.onSuccess(earlier, _ -> {
            session.remove(this);
            gone.complete(null);
            session.claims().forEach(claim -> claim.onKeyRemoved(this));
        });
    }
}
