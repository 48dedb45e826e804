package dev.pinwheel.etcd.internal.client;

import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * A runtime with real threads, whose clock stands still while one of them works. When all of them and the test wait, it
 * jumps to the next timeout. So the test must wait only in blocking calls of the client, and in this class.
 */
class VirtualTime implements ClientRuntime {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Random random = new Random(1);
    private final Map<Thread, Long> parkedUntil = new HashMap<>();
    private final Set<Thread> permits = new HashSet<>();
    private int working = 1; // The test.
    private volatile long now;

    /** Returns Awaitility's await(), with its default limit and interval in virtual time. */
    ConditionFactory await() {
        long limit = now + PATIENCE.toNanos();
        return Awaitility.await().pollInSameThread().pollDelay(Duration.ZERO).pollInterval((count, previous) -> {
            if (now > limit) {
                throw new AssertionError("the condition is not met within " + PATIENCE + " of virtual time");
            }
            park(POLL_INTERVAL.toNanos());
            return Duration.ZERO;
        });
    }

    void pass(Duration time) {
        for (long end = now + time.toNanos(); now < end; ) {
            park(end - now);
        }
    }

    <T> T join(CompletableFuture<T> future) {
        awaitEnd(future);
        return future.join();
    }

    /** Never returns a reading twice, because the client orders events by their times. */
    @Override
    public synchronized long nanoTime() {
        return ++now;
    }

    @Override
    public Instant now() {
        return Instant.EPOCH.plusNanos(now);
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public long randomId() {
        return random.nextLong();
    }

    @Override
    public InetAddress[] addressesOf(String host) throws UnknownHostException {
        throw new UnknownHostException(host);
    }

    @Override
    public ThreadFactory threads(String prefix) {
        return task -> new Thread(prefix) {
            @Override
            public synchronized void start() {
                setDaemon(true);
                addWorking(1);
                super.start();
            }

            @Override
            public void run() {
                try {
                    task.run();
                } finally {
                    addWorking(-1);
                }
            }
        };
    }

    @Override
    public void park(long nanos) {
        Thread thread = Thread.currentThread();
        synchronized (this) {
            if (permits.remove(thread) || thread.isInterrupted() || nanos <= 0) {
                return;
            }
            parkedUntil.put(thread, nanos > FOR_EVER - now ? FOR_EVER : now + nanos);
            addWorking(-1);
        }
        while (isParked(thread) && !thread.isInterrupted()) {
            LockSupport.park(this);
        }
        wake(thread);
    }

    @Override
    public synchronized void unpark(Thread thread) {
        if (!wake(thread)) {
            permits.add(thread);
        }
    }

    private synchronized boolean isParked(Thread thread) {
        return parkedUntil.containsKey(thread);
    }

    private synchronized boolean wake(Thread thread) {
        if (parkedUntil.remove(thread) == null) {
            return false;
        }
        working++;
        LockSupport.unpark(thread);
        return true;
    }

    private synchronized void addWorking(int change) {
        working += change;
        if (working > 0 || parkedUntil.keySet().stream().anyMatch(Thread::isInterrupted)) {
            return;
        }
        long next = Collections.min(parkedUntil.values());
        if (next != FOR_EVER) {
            now = Math.max(now, next);
            Map.copyOf(parkedUntil).forEach((thread, until) -> {
                if (until == next) {
                    wake(thread);
                }
            });
        }
    }
}
