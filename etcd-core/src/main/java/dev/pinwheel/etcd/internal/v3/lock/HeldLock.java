package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.observe.UnclosedResources;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.internal.v3.kv.Guard;
import dev.pinwheel.etcd.internal.v3.lease.LeaseServices;
import dev.pinwheel.etcd.internal.v3.lease.LossActions;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.util.concurrent.atomic.AtomicBoolean;

/** A lock as the application has it. Thread-safe. */
final class HeldLock implements Lock, Guard {
    private final Queues queues;
    private final HeldPlace holding;
    private final LeaderValueWrites valueWrites;
    private final LossActions actions;
    private final UnclosedResources.Tracking tracking;
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile boolean isLossReported;

    /**
     * Gives a lock to the application.
     *
     * @param openedHere its stack trace shows where the application has acquired the lock
     */
    HeldLock(Queues queues, HeldPlace holding, Throwable openedHere) {
        this.queues = queues;
        this.holding = holding;
        this.valueWrites = new LeaderValueWrites(queues.operations(), holding);
        queues.services().open().add(holding);
        LeaseServices services = queues.services().lease();
        this.actions = LossActions.after(holding.loss(), services.notices());
        this.tracking =
                services.unclosed().track(this, "the " + holding.queue(), () -> queues.discard(holding), openedHere);
    }

    HeldPlace holding() {
        return holding;
    }

    @Override
    public long fencingToken() {
        if (!isHeld()) {
            throw lost(Outcome.NOT_APPLIED);
        }
        return holding.token();
    }

    @Override
    public boolean isHeld() {
        if (isClosed.get()) {
            return false;
        }
        boolean isHeld = holding.isHeld();
        if (!isHeld) {
            isLossReported = true;
        }
        return isHeld;
    }

    @Override
    public void onLost(Runnable action) {
        actions.add(action);
    }

    @Override
    public String guardKey() {
        return queues.namespace() + holding.queue().keyOf(holding.lease().id());
    }

    @Override
    public LockLostException lost(Outcome outcome) {
        isLossReported = true;
        String reason = "it was closed";
        if (!isClosed.get()) {
            holding.lose();
            reason = holding.lossReason();
        }
        return new LockLostException(
                "the " + holding.queue() + " is no longer held, and another process may hold it: " + reason, outcome);
    }

    /** Writes the value that others can read. */
    void write(Bytes value) {
        String what = "the write to the " + holding.queue();
        queues.calls().observeAction(V3Names.ELECTION_PROCLAIM, what, on -> {
            if (!isHeld()) {
                throw lost(Outcome.NOT_APPLIED);
            }
            on.await(valueWrites.write(value, this::lost));
        });
    }

    @Override
    public void close() {
        close(Outcome.NOT_APPLIED);
    }

    /** Releases the lock. If it was lost unnoticed, throws an exception with this outcome. */
    void close(Outcome ifLost) {
        if (!isClosed.compareAndSet(false, true)) {
            return;
        }
        tracking.closed();
        actions.close();
        OpenLocks open = queues.services().open();
        boolean seemedHeld = open.remove(holding);
        boolean wasHeld = queues.release(holding);
        if (seemedHeld && !wasHeld) {
            open.reportLoss(holding);
        }
        if (!wasHeld && !isLossReported) {
            throw new LockLostException(
                    "the " + holding.queue() + " was lost before it was closed, so another process may have worked at"
                            + " the same time: " + holding.lossReason(),
                    ifLost);
        }
    }

    /** Releases the lock in the background, because the application has never got it. */
    void discard() {
        if (isClosed.compareAndSet(false, true)) {
            tracking.closed();
            actions.close();
            queues.discard(holding);
        }
    }

    /** Returns what messages call the lock, such as {@code lock "printer"}. */
    @Override
    public String toString() {
        return holding.queue().toString();
    }
}
