package dev.pinwheel.etcd.internal.engine;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.internal.runtime.Futures;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many calls a client has in flight. Further calls wait for a permit, in the order in which they came.
 *
 * <p>Thousands of calls at once would only slow each other down, until the last ones exceed their response timeout.
 * That timeout (F11) does not run while a call waits for its permit. Thread-safe.
 */
public final class CallLimit {
    private final AtomicInteger free;

    // The lock guards the queue. No call starts while it is held.
    private final ReentrantLock lock = new ReentrantLock();
    private final Set<QueuedPermit> queue = new LinkedHashSet<>();
    private volatile int waiting;

    /** Allows this many calls at a time, at least 1. */
    public CallLimit(int max) {
        this.free = new AtomicInteger(max);
    }

    /** The permit of one call. */
    interface Permit {
        /** For calls that do not count. */
        Permit UNLIMITED = new Permit() {
            @Override
            public void acquire(Runnable now, Runnable later) {
                now.run();
            }

            @Override
            public boolean stopWaiting() {
                return false;
            }

            @Override
            public void release() {}
        };

        /** Runs {@code now} if a permit is free. Otherwise, the thread that releases one runs {@code later}. */
        void acquire(Runnable now, Runnable later);

        /** Stops waiting. Returns false if the call is not waiting for a permit. */
        boolean stopWaiting();

        /** Releases the permit, if the call has one. May be called more than once. */
        void release();
    }

    /** Returns the permit of a new call, which has yet to acquire it. */
    Permit permit() {
        return new QueuedPermit();
    }

    int free() {
        return free.get();
    }

    int waiting() {
        return waiting;
    }

    private boolean takeFree() {
        int left = free.get();
        while (left > 0 && !free.compareAndSet(left, left - 1)) {
            left = free.get();
        }
        return left > 0;
    }

    private void startWaiting() {
        for (QueuedPermit next = nextInQueue(); next != null; next = nextInQueue()) {
            next.acquired();
        }
    }

    private @Nullable QueuedPermit nextInQueue() {
        lock.lock();
        try {
            if (queue.isEmpty() || !takeFree()) {
                return null;
            }
            QueuedPermit next = queue.iterator().next();
            remove(next);
            return next;
        } finally {
            lock.unlock();
        }
    }

    private boolean remove(QueuedPermit permit) {
        boolean wasWaiting = queue.remove(permit);
        waiting = queue.size();
        return wasWaiting;
    }

    private final class QueuedPermit implements Permit {
        private volatile boolean isHeld;
        private volatile boolean isStarting;
        private @Nullable Runnable later; // Written before the call joins the queue, and read after it has left.

        @Override
        public void acquire(Runnable now, Runnable whenAcquired) {
            if (waiting == 0 && takeFree()) {
                isHeld = true;
                start(now);
            } else {
                later = whenAcquired;
                join();
                startWaiting(); // A call that ended in the meantime did not see this one.
            }
        }

        private void join() {
            lock.lock();
            try {
                queue.add(this);
                waiting = queue.size();
            } finally {
                lock.unlock();
            }
        }

        private void acquired() {
            isHeld = true;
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

        @Override
        public boolean stopWaiting() {
            if (waiting == 0) {
                return false;
            }
            lock.lock();
            try {
                return remove(this);
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void release() {
            if (isHeld) {
                isHeld = false;
                free.incrementAndGet();
                if (waiting > 0 && !isStarting) { // The loop that started it starts the next one.
                    startWaiting();
                }
            }
        }
    }
}
