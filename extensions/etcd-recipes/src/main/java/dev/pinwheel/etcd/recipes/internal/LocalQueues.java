package dev.pinwheel.etcd.recipes.internal;

import dev.pinwheel.etcd.v3.lock.Lock;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;

/**
 * Queues the threads of one client that own or are waiting for each reentrant lock. Empty queues are removed.
 * Thread-safe.
 */
final class LocalQueues {
    private final Map<String, Deque<Place>> queues = new ConcurrentHashMap<>();
    private boolean isClosed;

    private LocalQueues() {}

    /**
     * Returns queues that wake all waiting threads when the client closes, so that each thread gets the closed client's
     * exception.
     */
    static LocalQueues until(CompletableFuture<?> closing) {
        LocalQueues queues = new LocalQueues();
        var _ = closing.thenRun(queues::close);
        return queues;
    }

    private void close() {
        List<Place> all;
        synchronized (this) {
            isClosed = true;
            all = queues.values().stream().flatMap(Deque::stream).toList();
        }
        all.forEach(place -> place.first.complete(null));
    }

    /** A thread's place in a queue. {@code lock} and {@code count} are confined to that thread. */
    static final class Place {
        final Thread thread = Thread.currentThread();
        final CompletableFuture<Void> first = new CompletableFuture<>();

        @Nullable
        Lock lock;

        long count;
    }

    /**
     * Appends the current thread to a queue. The caller must eventually call {@link #leave}, even if it does not get
     * the lock.
     */
    Place enter(String name) {
        Place place = new Place();
        Place first;
        synchronized (this) {
            Deque<Place> queue = queues.computeIfAbsent(name, _ -> new ConcurrentLinkedDeque<>());
            queue.add(place);
            first = isClosed ? place : queue.element();
        }
        first.first.complete(null);
        return place;
    }

    void leave(String name, Place place) {
        Place first;
        synchronized (this) {
            Deque<Place> queue =
                    queues.computeIfPresent(name, (_, known) -> known.remove(place) && known.isEmpty() ? null : known);
            first = queue == null ? null : queue.element();
        }
        if (first != null) {
            first.first.complete(null);
        }
    }

    /** Returns the place of this thread, if it owns the lock. Takes no monitor, so a holder's check can't stall. */
    Optional<Place> owned(String name) {
        return Optional.ofNullable(queues.get(name))
                .map(Deque::peek)
                .filter(place -> place.thread.equals(Thread.currentThread()) && place.count > 0);
    }
}
