package dev.pinwheel.etcd.examples.transport;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of concurrent exchanges per origin, because java.net.http has no such limit. Queued exchanges start
 * in FIFO order, outside the lock. Thread-safe.
 */
final class ExchangeLimiter {
    private final int limit;
    private final Map<String, Integer> running = new HashMap<>();
    private final Map<String, Queue<Runnable>> waiting = new HashMap<>();

    ExchangeLimiter(int limit) {
        this.limit = limit;
    }

    /** Runs the task immediately if the origin is under its limit, and queues it otherwise. */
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
        waiting.computeIfAbsent(origin, _ -> new ArrayDeque<>()).add(task);
        return false;
    }

    /** Removes a task; returns true if it was still waiting. */
    synchronized boolean remove(String origin, Runnable task) {
        Queue<Runnable> queue = waiting.get(origin);
        return queue != null && queue.remove(task);
    }

    /** Releases a finished exchange's slot, and starts the origin's next queued task, if any. */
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
