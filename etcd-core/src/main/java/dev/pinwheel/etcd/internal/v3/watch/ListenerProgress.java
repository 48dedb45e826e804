package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.OrderedSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** Tracks the progress of one mirror's listeners, so that callers can wait for them (V5.12). Thread-safe. */
final class ListenerProgress {
    private final Supplier<Optional<Supplier<RuntimeException>>> end;
    private final List<Tracked> listeners = new CopyOnWriteArrayList<>();
    private final Set<Waiter> waiters = new OrderedSet<>();

    /** The threads that are in a listener. A thread appears twice if its listener is adding another one. */
    private final List<Thread> callers = new CopyOnWriteArrayList<>();

    /** A listener of either kind. */
    interface Tracked {
        /** Returns the latest version for which the listener's calls have all ended. */
        MirrorVersion handled();
    }

    private record Waiter(MirrorVersion version, long revision, CompletableFuture<Void> future) {}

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
        Waiter waiter = new Waiter(version, revision, new CompletableFuture<>());
        waiters.add(waiter);
        Futures.whenDone(waiter.future(), (_, _) -> waiters.remove(waiter));
        completeWaiters();
        return waiter.future();
    }

    /** Must be called after a listener has made progress, and when the mirror ends. */
    void completeWaiters() {
        waiters.forEach(this::completeIfDue);
    }

    @SuppressWarnings("NullAway") // null is the only value of Void.
    private void completeIfDue(Waiter waiter) {
        boolean isHandled = listeners.stream()
                .allMatch(listener -> listener.handled().includes(waiter.version(), waiter.revision()));
        // Check for the end last, because it removes listeners that have not handled their changes.
        Optional<Supplier<RuntimeException>> reason = end.get();
        if (reason.isPresent()) {
            waiter.future().completeExceptionally(reason.get().get());
        } else if (isHandled) {
            waiter.future().complete(null);
        }
    }
}
