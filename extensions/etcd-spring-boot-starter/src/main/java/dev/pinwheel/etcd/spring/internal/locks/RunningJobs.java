package dev.pinwheel.etcd.spring.internal.locks;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import net.javacrumbs.shedlock.core.ClockProvider;

/** Tracks the owner IDs of the locks that one provider holds or is acquiring. Thread-safe. */
public final class RunningJobs {
    /** The latest possible expiry time of each owner's lock. */
    private final Map<String, Instant> ends = new HashMap<>();

    private int addsUntilSweep;
    private boolean isClosed;

    /** Adds an owner, and returns true unless the provider is closed. */
    public synchronized boolean add(String owner, Instant end) {
        if (!isClosed) {
            forgetExpired();
            ends.put(owner, end);
        }
        return !isClosed;
    }

    /** Records that the owner's lock may now last until {@code end}. */
    public synchronized void extend(String owner, Instant end) {
        ends.computeIfPresent(owner, (_, old) -> old.isAfter(end) ? old : end);
    }

    public synchronized void remove(String owner) {
        ends.remove(owner);
        notifyAll();
    }

    public synchronized boolean contains(String owner) {
        return ends.containsKey(owner);
    }

    /**
     * Accepts no more owners, and waits until all locks are released or have ended. Returns how many remain after the
     * timeout or an interrupt.
     */
    public synchronized int close(Duration timeout) {
        long left = isClosed ? 0 : NANOSECONDS.convert(timeout);
        long deadline = System.nanoTime() + left;
        isClosed = true;
        List<Long> locks = nanosUntilEnds();
        try {
            while (!locks.isEmpty() && left > 0) {
                NANOSECONDS.timedWait(this, Math.min(left, Collections.max(locks)));
                left = deadline - System.nanoTime();
                locks = nanosUntilEnds();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return locks.size();
    }

    /** Removes expired locks in amortized constant time, because some applications never release their locks. */
    private void forgetExpired() {
        if (--addsUntilSweep < 0) {
            ends.values().removeIf(ClockProvider.now()::isAfter);
            addsUntilSweep = ends.size();
        }
    }

    /** Returns the time left for each lock that has not expired. */
    private List<Long> nanosUntilEnds() {
        Instant now = ClockProvider.now();
        return ends.values().stream()
                .filter(now::isBefore)
                .map(end -> NANOSECONDS.convert(Duration.between(now, end)))
                .toList();
    }
}
