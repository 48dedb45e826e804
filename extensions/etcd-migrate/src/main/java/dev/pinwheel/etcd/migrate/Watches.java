package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Merges the watches on the directory and on each hidden path into one stream of changes. Not thread-safe. */
final class Watches implements AutoCloseable {
    private final List<Watcher> watchers = new ArrayList<>();
    private final Set<Watcher> busy = new HashSet<>();
    private final List<WatchEvent.Change> uncommitted = new ArrayList<>();
    private int last;

    void add(Watcher watcher) {
        watchers.add(watcher);
    }

    /**
     * Polls the watches round-robin. Only blocks on the watch that delivered the last change, so that idle watches do
     * not add latency.
     */
    Optional<WatchEvent.Change> next(Duration atMost) {
        for (int i = 1; i <= watchers.size(); i++) {
            Optional<WatchEvent.Change> ready = take((last + i) % watchers.size(), Duration.ZERO);
            if (ready.isPresent()) {
                return ready;
            }
        }
        return take(last, atMost);
    }

    /**
     * Returns how far the slowest watch is behind {@code index}. Only considers watches that delivered a change since
     * the last call, because the index also advances for changes in other directories.
     */
    long takeLag(long index) {
        long reached = busy.stream()
                .mapToLong(watcher -> watcher.position().revision())
                .min()
                .orElse(index);
        busy.clear();
        return index - reached;
    }

    /** Returns the changes that {@link #next} has delivered, but that may not have reached v3. */
    List<WatchEvent.Change> uncommitted() {
        return List.copyOf(uncommitted);
    }

    void markCommitted() {
        uncommitted.clear();
    }

    boolean isEmpty() {
        return watchers.isEmpty();
    }

    /** Closes and removes all watches. */
    void clear() {
        watchers.forEach(Watcher::close);
        watchers.clear();
        busy.clear();
        uncommitted.clear();
        last = 0;
    }

    @Override
    public void close() {
        clear();
    }

    private Optional<WatchEvent.Change> take(int number, Duration atMost) {
        Watcher watcher = watchers.get(number);
        if (watcher.next(atMost).orElse(null) instanceof WatchEvent.Change change) {
            last = number;
            busy.add(watcher);
            uncommitted.add(change);
            return Optional.of(change);
        }
        return Optional.empty();
    }
}
