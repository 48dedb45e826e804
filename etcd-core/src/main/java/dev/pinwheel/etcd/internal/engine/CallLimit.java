package dev.pinwheel.etcd.internal.engine;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.internal.runtime.Futures;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many calls a client has in flight. Further calls wait for a permit, in the order in which they came.
 *
 * <p>Thousands of calls at once would only slow each other down, until the last ones exceed their response timeout.
 * That timeout (F11) does not run while a call waits for its permit. Thread-safe.
 */
public final class CallLimit {
    private final AtomicInteger free;

    // Guarded by this object. No call starts while its lock is held.
    private final Set<Permit> queue = new LinkedHashSet<>();
    private volatile int waiting;

    /** Allows this many calls at a time, at least 1. */
    public CallLimit(int max) {
        this.free = new AtomicInteger(max);
    }

    /** Returns the permit of a new call, which has yet to acquire it. */
    Permit permit() {
        return new Permit();
    }

    int free() {
        return free.get();
    }

    int waiting() {
        return waiting;
    }

    private boolean takeFree() {
        return free.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
    }

    private void startWaiting() {
        for (Permit next = nextInQueue(); next != null; next = nextInQueue()) {
            next.acquired();
        }
    }

    private synchronized @Nullable Permit nextInQueue() {
        if (queue.isEmpty() || !takeFree()) {
            return null;
        }
        Permit next = queue.iterator().next();
        remove(next);
        return next;
    }

    private synchronized void add(Permit permit) {
        queue.add(permit);
        waiting = queue.size();
    }

    private synchronized boolean remove(Permit permit) {
        boolean wasWaiting = queue.remove(permit);
        waiting = queue.size();
        return wasWaiting;
    }

    /** The permit of one call. */
    final class Permit {
        private final AtomicBoolean isHeld = new AtomicBoolean();
        private volatile boolean isStarting;
        private @Nullable Runnable later; // Written before the call joins the queue, and read after it has left.

        /** Runs {@code now} if a permit is free. Otherwise, the thread that releases one runs {@code whenAcquired}. */
        void acquire(Runnable now, Runnable whenAcquired) {
            if (waiting == 0 && takeFree()) {
                isHeld.set(true);
                start(now);
            } else {
                later = whenAcquired;
                add(this);
                startWaiting(); // A call that ended in the meantime did not see this one.
            }
        }

        private void acquired() {
            isHeld.set(true);
            isStarting = true;
            // This thread is ending another call, which has nothing to do with a failure of this one.
            Futures.guard(() -> start(requireNonNull(later, "acquired from outside the queue")), Futures::log);
            isStarting = false;
        }

        /** Releases the permit if the call fails to start. */
        private void start(Runnable call) {
            try {
                call.run();
            } catch (Throwable notStarted) {
                release();
                throw notStarted;
            }
        }

        /** Stops waiting. Returns false if the call is not waiting for a permit. */
        boolean stopWaiting() {
            return waiting > 0 && remove(this);
        }

        /** Releases the permit, if the call has one. Any thread may call this, also more than once. */
        void release() {
            if (isHeld.getAndSet(false)) {
                free.incrementAndGet();
                if (waiting > 0 && !isStarting) { // The loop that started it starts the next one.
                    startWaiting();
                }
            }
        }
    }
}
