package dev.pinwheel.etcd.internal.callback;

import org.jspecify.annotations.Nullable;

/**
 * The work that a future waits for, together with the futures derived from it. Thread-safe.
 *
 * <p>The future of {@code thenCompose} waits first for one work and then for another. So a work can stand for another
 * one. Such chains can be very long, and are never followed by recursion.
 */
public final class Work {
    private final Runnable beforeCancel;
    private final Runnable abort;
    private volatile Runnable onWait = () -> {};
    private volatile @Nullable Work next;
    private volatile boolean isGivenUp;

    /** Both actions can run several times, and after the end of the work. */
    public Work(Runnable beforeCancel, Runnable abort) {
        this.beforeCancel = beforeCancel;
        this.abort = abort;
    }

    /** Returns work that stands for this one until {@link #goOnWith} is called. */
    public Work composed() {
        Work composed = new Work(() -> {}, () -> {});
        composed.next = this;
        return composed;
    }

    /** Stands for other work from now on; null if that is no work of a client. */
    public void goOnWith(@Nullable Work other) {
        next = null;
        if (other != null && other.last(false) != this) { // A future can wait for itself.
            next = other;
        }
        if (isGivenUp) {
            beforeCancel();
            abort();
        }
    }

    /** Prepares for an early end, before any thread can see it. */
    public void beforeCancel() {
        last(true).beforeCancel.run();
    }

    public void abort() {
        last(true).abort.run();
    }

    /** Sets the action that runs when a thread begins to wait for the work. */
    public void onWait(Runnable action) {
        onWait = action;
    }

    /** The current thread begins to wait for the work. */
    public void awaited() {
        last(false).onWait.run();
    }

    private Work last(boolean givesUp) {
        Work last = this;
        for (Work work = this; work != null; work = work.next) {
            if (givesUp) {
                work.isGivenUp = true;
            }
            last = work;
        }
        return last;
    }
}
