package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.v3.once.WriteTask.Request;
import java.time.Duration;

/** Counts how often a write has repeated a request, and decides how long it waits in between. Not thread-safe. */
final class Repetitions {
    private static final Duration FIRST_PAUSE = Duration.ofMillis(10);
    private static final int MOST_DOUBLINGS = 6;

    private WriteTask last = Request.WRITE;
    private int count;

    /** The write begins with this task, or goes on with it. */
    void begin(WriteTask task) {
        if (!task.equals(last) && !(isSettling(task) && isSettling(last))) {
            count = 0;
        }
        last = task;
    }

    /** If etcd refuses both of these requests, they take turns. */
    private static boolean isSettling(WriteTask task) {
        return task == Request.FENCE || task == Request.DELETE_GUARD;
    }

    int count() {
        return count;
    }

    /** Counts one more, and returns the time to wait before it: none for the first. */
    Duration next() {
        return count++ == 0 ? Duration.ZERO : FIRST_PAUSE.multipliedBy(1L << Math.min(count, MOST_DOUBLINGS));
    }
}
