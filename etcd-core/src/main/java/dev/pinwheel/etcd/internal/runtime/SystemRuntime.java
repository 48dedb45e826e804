package dev.pinwheel.etcd.internal.runtime;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/** The runtime of every client outside of tests. */
public class SystemRuntime implements ClientRuntime {
    private final RandomGenerator random = () -> ThreadLocalRandom.current().nextLong(); // Safe for many threads.

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Instant now() {
        return Instant.now();
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public long randomId() {
        return UUID.randomUUID().getLeastSignificantBits();
    }

    /** The threads look for classes as the current one does: an application's callbacks run on some of them. */
    @Override
    public ThreadFactory threads(String prefix) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        AtomicInteger count = new AtomicInteger();
        return task -> {
            Thread thread = new Thread(task, prefix + "-" + count.incrementAndGet());
            thread.setDaemon(true);
            thread.setContextClassLoader(loader);
            return thread;
        };
    }

    @Override
    public void park(long nanos) {
        if (nanos == FOR_EVER) {
            LockSupport.park(this);
        } else {
            LockSupport.parkNanos(this, nanos);
        }
    }

    @Override
    public void unpark(Thread thread) {
        LockSupport.unpark(thread);
    }

    /** Lets a fork-join pool start another thread meanwhile, which parking would not. */
    @Override
    public void awaitEnd(CompletableFuture<?> future) {
        future.handle((value, failure) -> true).join();
    }

    @Override
    public InetAddress[] addressesOf(String host) throws UnknownHostException {
        return InetAddress.getAllByName(host);
    }
}
