package dev.pinwheel.etcd.internal.v3.watch;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** Tracks the progress of one mirror's listeners, so that callers can wait for them (V5.12). Thread-safe. */
final class ListenerProgress {
    private final Supplier<Optional<Supplier<RuntimeException>>> end;
    private final List<Tracked> listeners = new CopyOnWriteArrayList<>();
    private final OrderedWaiters<Goal> waiters = new OrderedWaiters<>(Goal.ORDER);

    /** The threads that are in a listener. A thread appears twice if its listener is adding another one. */
    private final List<Thread> callers = new CopyOnWriteArrayList<>();

    /** A listener of either kind. */
    interface Tracked {
        /** Returns the latest version for which the listener's calls have all ended. */
        MirrorVersion handled();
    }

    /** The changes that a version has up to a revision. */
    private record Goal(MirrorVersion version, long revision) {
        /** The order in which listeners handle changes. After a snapshot, the revisions may start lower. */
        static final Comparator<Goal> ORDER = Comparator.comparingLong((Goal goal) -> goal.version.snapshot())
                .thenComparingLong(goal -> Math.min(goal.revision, goal.version.revision()));
    }

    /** Creates a tracker whose waiters fail once {@code end} supplies the reason why the mirror has ended. */
    ListenerProgress(Supplier<Optional<Supplier<RuntimeException>>> end) {
        this.end = end;
    }

    void add(Tracked listener) {
        listeners.add(listener);
    }

    void remove(Tracked listener) {
        listeners.remove(listener);
        completeWaiters();
    }

    /** Runs a call to one of the application's listeners on this thread. */
    void call(Runnable listener) {
        callers.add(Thread.currentThread());
        try {
            listener.run();
        } finally {
            callers.remove(Thread.currentThread());
        }
    }

    boolean isCalledFromListener() {
        return callers.contains(Thread.currentThread());
    }

    /** Returns the age of the oldest change that a listener has not finished handling, in nanoseconds (V5.13). */
    long lag() {
        return listeners.stream()
                .mapToLong(listener -> listener.handled().nanosOutdated())
                .max()
                .orElse(0);
    }

    /** Returns a future that completes when all listeners have handled the version's changes up to a revision. */
    CompletableFuture<Void> whenHandled(MirrorVersion version, long revision) {
        CompletableFuture<Void> waiter = waiters.add(new Goal(version, revision));
        completeWaiters();
        return waiter;
    }

    /** Must be called after a listener has made progress, and when the mirror ends. */
    void completeWaiters() {
        // Check for the end last, because it removes listeners that have not handled their changes.
        waiters.completeWhile(goal -> isHandled(goal) && end.get().isEmpty());
        end.get().ifPresent(waiters::failAll);
    }

    private boolean isHandled(Goal goal) {
        return listeners.stream().allMatch(listener -> listener.handled().includes(goal.version(), goal.revision()));
    }
}
