package dev.pinwheel.etcd.internal.client;

import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.WaitingThreads;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A single-consumer blocking queue. It waits on the runtime's clock, so it also works in virtual time. */
final class Inbox<T> {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Queue<T> items = new ConcurrentLinkedQueue<>();
    private final WaitingThreads consumer;

    Inbox(ClientRuntime runtime) {
        consumer = new WaitingThreads(runtime);
    }

    void add(T item) {
        items.add(item);
        consumer.wakeAll();
    }

    /** Runs the other threads until they all block, then returns whether the queue is still empty. */
    boolean staysEmpty() {
        VirtualTime.settle();
        return items.isEmpty();
    }

    /** Waits indefinitely for the next item. */
    T take() throws InterruptedException {
        consumer.await(() -> !items.isEmpty(), ClientRuntime.FOREVER);
        return items.remove();
    }

    /** Waits for the next item, and fails the test on timeout. */
    T expect(String name) throws InterruptedException {
        if (!consumer.await(() -> !items.isEmpty(), TIMEOUT.toNanos())) {
            throw new AssertionError("no " + name + " within " + TIMEOUT);
        }
        return items.remove();
    }
}
