package dev.pinwheel.etcd.internal.client;

import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * A runtime whose threads and the test take turns, in the order in which they were woken. When all of them wait, its
 * clock jumps to the next timeout. So the test must wait only in blocking calls of the client, and in this class.
 */
class VirtualTime implements ClientRuntime {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Random random = new Random(1);
    private final Map<Thread, Long> parkedUntil = new LinkedHashMap<>();
    private final Queue<Thread> woken = new ArrayDeque<>();
    private final Set<Thread> permits = new HashSet<>();
    private boolean isTurnTaken = true; // By the test.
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

    /** Threads that get no turn before the test ends stay parked. Their names tell them from those of a real client. */
    @Override
    public ThreadFactory threads(String prefix) {
        return task -> new Thread("virtual-" + prefix) {
            @Override
            public synchronized void start() {
                setDaemon(true);
                enqueue(this);
                super.start();
            }

            @Override
            public void run() {
                awaitTurn();
                try {
                    task.run();
                } finally {
                    endTurn();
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
            endTurn();
        }
        awaitTurn();
    }

    @Override
    public synchronized void unpark(Thread thread) {
        if (parkedUntil.containsKey(thread)) {
            enqueue(thread);
        } else {
            permits.add(thread);
        }
    }

    private synchronized void enqueue(Thread thread) {
        wake(thread);
        giveTurn();
    }

    private void awaitTurn() {
        Thread thread = Thread.currentThread();
        boolean wasInterrupted = false;
        while (isWaiting(thread)) {
            LockSupport.park(this);
            wasInterrupted |= takeInterrupt(thread);
        }
        if (wasInterrupted) {
            thread.interrupt();
        }
    }

    private synchronized boolean isWaiting(Thread thread) {
        return parkedUntil.containsKey(thread) || woken.contains(thread);
    }

    private synchronized boolean takeInterrupt(Thread thread) {
        boolean isInterrupted = Thread.interrupted();
        if (isInterrupted && parkedUntil.containsKey(thread)) {
            enqueue(thread);
        }
        return isInterrupted;
    }

    private synchronized void endTurn() {
        isTurnTaken = false;
        giveTurn();
    }

    private void giveTurn() {
        if (isTurnTaken) {
            return;
        }
        List.copyOf(parkedUntil.keySet()).stream().filter(Thread::isInterrupted).forEach(this::wake);
        if (woken.isEmpty()) {
            parkedUntil.entrySet().stream()
                    .filter(parked -> parked.getValue() != FOR_EVER)
                    .min(Map.Entry.comparingByValue())
                    .ifPresent(first -> {
                        now = Math.max(now, first.getValue());
                        wake(first.getKey());
                    });
        }
        isTurnTaken = !woken.isEmpty();
        LockSupport.unpark(woken.poll());
    }

    private void wake(Thread thread) {
        parkedUntil.remove(thread);
        woken.add(thread);
    }
}
