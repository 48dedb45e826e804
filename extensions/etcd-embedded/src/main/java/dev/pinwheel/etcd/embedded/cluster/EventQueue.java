package dev.pinwheel.etcd.embedded.cluster;

import dev.pinwheel.etcd.embedded.state.v2.Event;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

/**
 * Buffers the events of one v2 watch. As in etcd, the watch is silently dropped if the queue overflows.
 *
 * <p>Thread-safe, but only one thread at a time may take events.
 */
public final class EventQueue implements Announcer {
    private static final int CAPACITY = 100;

    private final Queue<Event> events = new ArrayBlockingQueue<>(CAPACITY);
    private final Runnable onClose;
    private volatile Runnable listener = EventQueue::ignore;

    EventQueue(List<Event> events, Runnable onClose) {
        this.events.addAll(events);
        this.onClose = onClose;
    }

    /**
     * Sets the listener for new events, and calls it immediately if any are queued. The listener is called without
     * holding a lock, and must tolerate spurious calls.
     */
    public void onEvents(Runnable newListener) {
        listener = newListener;
        announce();
    }

    public Optional<Event> take() {
        return Optional.ofNullable(events.poll());
    }

    /** Ends the watch. */
    public void close() {
        listener = EventQueue::ignore;
        onClose.run();
    }

    /** Returns false if the queue is full. */
    boolean offer(Event event) {
        return events.offer(event);
    }

    @Override
    public void announce() {
        if (!events.isEmpty()) {
            listener.run();
        }
    }

    private static void ignore() {}
}
