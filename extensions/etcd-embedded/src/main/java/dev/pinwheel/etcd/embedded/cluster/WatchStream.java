package dev.pinwheel.etcd.embedded.cluster;

import dev.pinwheel.etcd.embedded.state.v3.WatchMessage;
import dev.pinwheel.etcd.embedded.state.v3.WatchQueue;
import dev.pinwheel.etcd.embedded.state.v3.WatchRequest;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The watches of one client stream, and the messages for the client in their order.
 *
 * <p>Thread-safe, but only one thread at a time may take messages. Take a message only when the client can receive it:
 * the member reads the events of slow clients from the store's history, so that they need no memory.
 */
public final class WatchStream implements AutoCloseable, Announcer {
    private final Replication replication;
    private final V3State state;
    private final WatchQueue queue;
    private volatile Runnable listener = WatchStream::ignore;
    private boolean isClosed; // Guarded by the cluster's lock.

    WatchStream(Replication replication, V3State state, WatchQueue queue) {
        this.replication = replication;
        this.state = state;
        this.queue = queue;
    }

    /**
     * Sets the listener for new messages. Calls it at once if there are messages, and without a lock. It may get calls
     * without a message, and from several threads at once.
     */
    public void onMessages(Runnable newListener) {
        listener = newListener;
        if (replication.<Boolean, RuntimeException>call(notifications -> queue.hasNews())) {
            announce();
        }
    }

    /** Returns the next message; empty if there is none now. */
    public Optional<WatchMessage> take() {
        Optional<WatchMessage> message = poll();
        // Frees the lock in between, because reading the history can take long.
        while (message.isEmpty() && replication.<Boolean, RuntimeException>call(notifications -> queue.readHistory())) {
            message = poll();
        }
        return message;
    }

    /** Creates a watch. The next message tells the client whether it has started. */
    public void create(WatchRequest request) {
        change(changed -> changed.create(request));
    }

    /** Tells the client that its request for a watch is refused, for example without permission. */
    public void refuse(String reason) {
        change(changed -> changed.refuse(reason));
    }

    /** Ends a watch. Does nothing if there is none with this id. */
    public void cancel(long watchId) {
        change(changed -> changed.cancel(watchId));
    }

    /** Reports the progress of all watches at once, as the client has asked. */
    public void reportProgress() {
        change(WatchQueue::reportProgress);
    }

    /** Reports the progress of each quiet watch that wants it. Call this at regular intervals. */
    public void notifyProgress() {
        change(WatchQueue::notifyProgress);
    }

    /** Ends all watches. */
    @Override
    public void close() {
        listener = WatchStream::ignore;
        replication.run(notifications -> {
            isClosed = true;
            state.close(queue);
        });
    }

    @Override
    public void announce() {
        listener.run();
    }

    private Optional<WatchMessage> poll() {
        return replication.call(notifications -> queue.poll());
    }

    private void change(Consumer<WatchQueue> change) {
        replication.run(notifications -> {
            if (!isClosed) {
                change.accept(queue);
                notifications.announce(this);
            }
        });
    }

    private static void ignore() {}
}
