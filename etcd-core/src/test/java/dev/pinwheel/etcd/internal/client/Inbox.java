package dev.pinwheel.etcd.internal.client;

import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.WaitingThreads;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A blocking queue for one consumer, which waits in the time of a runtime. */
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

    /** Returns whether nothing has come, after the other threads of virtual time have had their turns. */
    boolean staysEmpty() {
        VirtualTime.settle();
        return items.isEmpty();
    }

    /** Waits for the next item without a limit. */
    T take() throws InterruptedException {
        consumer.await(() -> !items.isEmpty(), ClientRuntime.FOREVER);
        return items.remove();
    }

    /** Waits for an item that the test expects. */
    T expect(String name) throws InterruptedException {
        if (!consumer.await(() -> !items.isEmpty(), TIMEOUT.toNanos())) {
            throw new AssertionError("no " + name + " within " + TIMEOUT);
        }
        return items.remove();
    }
}
