package dev.pinwheel.etcd.spring.internal.locks;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The owners of the locks that one provider is taking or holds. Thread-safe. */
public final class RunningJobs {
    private final Set<String> owners = new HashSet<>();
    private boolean isClosed;

    /** Adds an owner, and returns true unless the provider is closed. */
    public synchronized boolean add(String owner) {
        return !isClosed && owners.add(owner);
    }

    public synchronized void remove(String owner) {
        owners.remove(owner);
        notifyAll();
    }

    public synchronized boolean contains(String owner) {
        return owners.contains(owner);
    }

    /** Accepts no more owners, and waits for the others. Returns how many remain after the timeout or an interrupt. */
    public synchronized int close(Duration timeout) {
        long left = isClosed ? 0 : TimeUnit.NANOSECONDS.convert(timeout);
        long end = System.nanoTime() + left;
        isClosed = true;
        try {
            while (!owners.isEmpty() && left > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
                left = end - System.nanoTime();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return owners.size();
    }
}
