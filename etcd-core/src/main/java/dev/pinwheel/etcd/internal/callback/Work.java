package dev.pinwheel.etcd.internal.callback;

import java.util.function.Consumer;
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
    private volatile boolean isCancelled;
    private volatile boolean isAwaited;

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
        if (other != null && other.last(work -> {}) != this) { // A future can wait for itself.
            next = other;
        }
        if (isCancelled) {
            beforeCancel();
            abort();
        }
        if (isAwaited) {
            awaited();
        }
    }

    /** Prepares for a cancellation, before any thread can see it. */
    public void beforeCancel() {
        last(work -> work.isCancelled = true).beforeCancel.run();
    }

    public void abort() {
        last(work -> work.isCancelled = true).abort.run();
    }

    /** Sets the action that runs when a thread begins to wait for the work. */
    public void onWait(Runnable action) {
        onWait = action;
    }

    /** The current thread begins to wait for the work. */
    public void awaited() {
        last(work -> work.isAwaited = true).onWait.run();
    }

    /** Marks each link before it reads the next one, so that {@link #goOnWith} cannot miss the mark. */
    private Work last(Consumer<Work> mark) {
        Work last = this;
        for (Work work = this; work != null; work = work.next) {
            mark.accept(work);
            last = work;
        }
        return last;
    }
}
