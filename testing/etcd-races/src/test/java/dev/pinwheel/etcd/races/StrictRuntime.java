package dev.pinwheel.etcd.races;

import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A runtime in which a parked thread only wakes up on {@link #unpark}. Timeouts and spurious wake-ups are disabled,
 * because they would hide lost wake-up bugs.
 */
public final class StrictRuntime extends SystemRuntime {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final List<Thread> unparked = new ArrayList<>();

    @Override
    public long nanoTime() {
        return 0;
    }

    @Override
    public void park(long nanos) {
        lock.lock();
        try {
            while (!unparked.remove(Thread.currentThread())) {
                changed.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void unpark(Thread thread) {
        lock.lock();
        try {
            if (!unparked.contains(thread)) {
                unparked.add(thread);
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
