package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.internal.runtime.Futures;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * What the application wants to do when a lease or a lock is lost. Thread-safe.
 *
 * <p>Actions often refer to the lease or lock itself. So only that object keeps them: the client could not find out
 * otherwise that the application has forgotten it.
 */
public final class LossActions {
    private final LossNotices notices;

    // This object's monitor guards the fields below.
    private final List<Runnable> actions = new ArrayList<>();
    private boolean isLost;
    private boolean isClosed;

    private LossActions(LossNotices notices) {
        this.notices = notices;
    }

    /** Returns an empty list of actions, which run when {@code loss} completes. */
    public static LossActions after(CompletableFuture<?> loss, LossNotices notices) {
        LossActions actions = new LossActions(notices);
        WeakReference<LossActions> weak = new WeakReference<>(actions);
        Futures.onSuccess(loss, done -> {
            LossActions known = weak.get();
            if (known != null) {
                known.lost();
            }
        });
        return actions;
    }

    /** Adds an action, or runs it if the loss has happened. */
    public void add(Runnable action) {
        synchronized (this) {
            if (!isLost) {
                actions.add(action);
                return;
            }
        }
        run(action);
    }

    private void lost() {
        List<Runnable> waiting;
        synchronized (this) {
            isLost = true;
            waiting = List.copyOf(actions);
            actions.clear();
        }
        waiting.forEach(this::run);
    }

    private void run(Runnable action) {
        notices.run(() -> {
            if (!isClosed()) {
                action.run();
            }
        });
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    /** From now on, no action begins. */
    public synchronized void close() {
        isClosed = true;
        actions.clear();
    }
}
