package dev.pinwheel.etcd.internal.v3.hold;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.observe.UnclosedResources;
import dev.pinwheel.etcd.internal.v3.kv.Guard;
import dev.pinwheel.etcd.internal.v3.lease.LeaseServices;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The application's handle of a {@link Hold}. Subclasses add the methods of a leadership, an exclusive key and a shard.
 * Thread-safe.
 */
public class LockHandle implements Lock, Guard {
    /** How the lock of a job has ended. */
    public enum End {
        /** It was held until the job ended. */
        RELEASED,
        /** It was held until the application closed it. */
        CLOSED_EARLY,
        LOST
    }

    private final LeaseServices services;
    private final Hold hold;
    private final BooleanSupplier release;
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final CompletableFuture<Void> removed = new CompletableFuture<>();
    private volatile UnclosedResources.Tracking tracking = () -> {};
    private volatile boolean isLossReported;
    private volatile boolean isClosedByApplication;
    private volatile @Nullable Thread closer;

    /**
     * Gives a hold to the application.
     *
     * @param release removes the key, and waits for that with {@link Hold#startCloseWait}, even if interrupted. Returns
     *     false if etcd shows that the key was lost
     */
    public LockHandle(LeaseServices services, Hold hold, BooleanSupplier release) {
        this.services = services;
        this.hold = hold;
        this.release = release;
    }

    /** Reports the lock if the application forgets it. The stack trace shows where the application has acquired it. */
    public final void reportIfForgotten(BooleanSupplier isOpen, Throwable openedHere) {
        tracking = services.unclosed().report(this, "the " + hold, isOpen, openedHere);
    }

    /** Returns the hold behind this lock. */
    public final Hold hold() {
        return hold;
    }

    @Override
    public final long fencingToken() {
        if (!isHeld()) {
            throw hold.exception(Outcome.NOT_APPLIED);
        }
        return hold.token();
    }

    @Override
    public final boolean isHeld() {
        if (isClosed.get()) {
            return false;
        }
        boolean isHeld = hold.isHeld();
        if (!isHeld) {
            isLossReported = true;
        }
        return isHeld;
    }

    @Override
    public final void onLost(Runnable action) {
        tracking.closed(); // A lock with an action is not forgotten.
        services.notices().after(hold.notice(), () -> isClosedByApplication, action);
    }

    @Override
    public final Bytes guardKey() {
        return hold.key();
    }

    @Override
    public final long guardLease() {
        return hold.leaseId();
    }

    @Override
    public final LockLostException lost(Outcome outcome) {
        isLossReported = true;
        hold.lose(Hold.GONE);
        return hold.exception(outcome);
    }

    /** The application has got an exception that tells of the loss, so {@link #close} need not throw. */
    protected final void markLossReported() {
        isLossReported = true;
    }

    @Override
    public void close() {
        if (!closeForApplication() && !isLossReported) {
            throw new LockLostException(
                    "the " + hold
                            + " was lost before it was closed, so another process may have worked at the same time: "
                            + hold.lossReason().orElseThrow(),
                    Outcome.NOT_APPLIED);
        }
    }

    /** Closes the lock, and drops the actions that have not begun. Returns false if this call finds it lost. */
    protected final boolean closeForApplication() {
        isClosedByApplication = true;
        if (!stop()) {
            return true;
        }
        closer = Thread.currentThread();
        return remove();
    }

    /** Returns whether this thread of the application has closed the lock. */
    public final boolean wasClosedBy(Thread thread) {
        return thread.equals(closer);
    }

    /** Closes the lock after its job has ended, and waits for the release. Its actions still run. */
    public final End closeAfterJob() {
        if (stop()) {
            return remove() ? End.RELEASED : End.LOST;
        }
        services.environment().runtime().awaitEnd(removed); // Another thread may still be closing the lock.
        return hold.lossReason().isEmpty() ? End.CLOSED_EARLY : End.LOST;
    }

    private boolean stop() {
        tracking.closed();
        return isClosed.compareAndSet(false, true);
    }

    private boolean remove() {
        try {
            boolean seemedHeld = hold.close();
            boolean wasHeld = release.getAsBoolean() && seemedHeld;
            if (!wasHeld) {
                hold.reportLoss(Hold.GONE);
            }
            return wasHeld;
        } finally {
            removed.complete(null);
        }
    }

    /** Returns what messages call the lock, such as {@code lock "printer"}. */
    @Override
    public final String toString() {
        return hold.toString();
    }
}
