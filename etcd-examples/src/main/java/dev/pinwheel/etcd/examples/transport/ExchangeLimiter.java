package dev.pinwheel.etcd.examples.transport;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Limits the concurrent exchanges with each origin, which java.net.http does not. Waiting exchanges start in the order
 * of their arrival, outside the lock. Thread-safe.
 */
final class ExchangeLimiter {
    private final int limit;
    private final Map<String, Integer> running = new HashMap<>();
    private final Map<String, Queue<Runnable>> waiting = new HashMap<>();

    ExchangeLimiter(int limit) {
        this.limit = limit;
    }

    /** Runs a task at once, or after others have ended. */
    void start(String origin, Runnable task) {
        if (canStart(origin, task)) {
            task.run();
        }
    }

    private synchronized boolean canStart(String origin, Runnable task) {
        if (running.merge(origin, 1, Integer::sum) <= limit) {
            return true;
        }
        running.merge(origin, -1, Integer::sum);
        waiting.computeIfAbsent(origin, any -> new ArrayDeque<>()).add(task);
        return false;
    }

    /** Removes a task; returns true if it was still waiting. */
    synchronized boolean remove(String origin, Runnable task) {
        Queue<Runnable> queue = waiting.get(origin);
        return queue != null && queue.remove(task);
    }

    /** Starts the next task after one has ended. */
    void ended(String origin) {
        Runnable next = next(origin);
        if (next != null) {
            next.run();
        }
    }

    private synchronized @Nullable Runnable next(String origin) {
        Queue<Runnable> queue = waiting.get(origin);
        Runnable next = queue == null ? null : queue.poll();
        if (next == null) {
            running.merge(origin, -1, (a, b) -> a + b == 0 ? null : a + b);
        }
        return next;
    }
}
