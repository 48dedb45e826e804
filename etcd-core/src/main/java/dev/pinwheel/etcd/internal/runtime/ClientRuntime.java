package dev.pinwheel.etcd.internal.runtime;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Everything by which two runs of a client can differ, apart from its transport. A test can replace it, and so run the
 * client in virtual time. Thread-safe.
 */
public interface ClientRuntime {

    /** The time for a wait without a limit. */
    long FOR_EVER = Long.MAX_VALUE;

    /** Returns a reading of a monotonic clock. */
    long nanoTime();

    /** Returns the time of day, for messages. */
    Instant now();

    /** Returns the generator for jitter and for the order of endpoints. */
    RandomGenerator random();

    /** Returns a number that no other client draws. */
    long randomId();

    /**
     * Returns a factory of daemon threads, whose names are the prefix and a number. They serve all callers, so they do
     * not inherit the {@link InheritableThreadLocal}s of the one that happens to start them.
     */
    ThreadFactory threads(String prefix);

    /** Returns a factory like {@link #threads}, for threads that work only for their creator, and inherit from it. */
    default ThreadFactory threadsOfCaller(String prefix) {
        return threads(prefix);
    }

    /**
     * Blocks this thread until it is unparked or interrupted, or the time is over, as
     * {@link java.util.concurrent.locks.LockSupport} does. It can also return without a reason.
     */
    void park(long nanos);

    /**
     * Parks like {@link #park}, for a thread of the application that may depend on another task of its own pool.
     *
     * @param isOver whether the thread has a reason to go on. It is unparked after that has become true
     */
    default void parkApplication(BooleanSupplier isOver, long nanos) {
        park(nanos);
    }

    /** Ends the current or the next {@link #park} of a thread. */
    void unpark(Thread thread);

    /** Returns the addresses of a name, those of the preferred IP version first. May block. */
    InetAddress[] addressesOf(String host) throws UnknownHostException;

    /** Waits until a future has ended in any way. Returns false if the time is over before. */
    default boolean await(CompletableFuture<?> future, long nanos) throws InterruptedException {
        WaitingThreads waitingThreads = new WaitingThreads(this);
        CompletableFuture<Void> over = new CompletableFuture<>();
        var unused = CompletableFuture.anyOf(future, over).whenComplete((value, failure) -> waitingThreads.wakeAll());
        try {
            return waitingThreads.await(future::isDone, nanos);
        } finally {
            over.complete(null); // Otherwise a future that lasts would keep a stage for each wait.
        }
    }

    /** Waits until a future has ended in any way. An interrupt does not end the wait, so the work must have a limit. */
    default void awaitEnd(CompletableFuture<?> future) {
        boolean wasInterrupted = false;
        while (!future.isDone()) {
            try {
                await(future, FOR_EVER);
            } catch (InterruptedException interrupt) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
