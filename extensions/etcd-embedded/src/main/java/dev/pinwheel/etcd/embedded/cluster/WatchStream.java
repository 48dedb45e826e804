package dev.pinwheel.etcd.embedded.cluster;

import dev.pinwheel.etcd.embedded.state.v3.WatchMessage;
import dev.pinwheel.etcd.embedded.state.v3.WatchQueue;
import dev.pinwheel.etcd.embedded.state.v3.WatchRequest;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The watches on one client stream, and their outgoing messages in order.
 *
 * <p>Thread-safe, but only one thread at a time may take messages. Take a message only when the client can receive it.
 * A slow client's events are then read from the store's history on demand instead of being buffered.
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
     * Sets the listener for new messages, and calls it immediately if any are pending. The listener is called without
     * holding a lock, and must tolerate spurious and concurrent calls.
     */
    public void onMessages(Runnable newListener) {
        listener = newListener;
        if (replication.<Boolean, RuntimeException>call(_ -> queue.hasNews())) {
            announce();
        }
    }

    /** Returns the next message; empty if there is none now. */
    public Optional<WatchMessage> take() {
        Optional<WatchMessage> message = poll();
        // Release the lock between batches, because reading the history can take a long time.
        while (message.isEmpty() && replication.<Boolean, RuntimeException>call(_ -> queue.readHistory())) {
            message = poll();
        }
        return message;
    }

    /** Creates a watch. The next message tells the client whether it has started. */
    public void create(WatchRequest request) {
        change(changed -> changed.create(request));
    }

    /** Rejects a request to create a watch, for example because the client lacks permission. */
    public void refuse(String reason) {
        change(changed -> changed.refuse(reason));
    }

    /** Ends a watch. Does nothing if there is none with this id. */
    public void cancel(long watchId) {
        change(changed -> changed.cancel(watchId));
    }

    /** Responds to a client's progress request with one notification that covers all watches. */
    public void reportProgress() {
        change(WatchQueue::reportProgress);
    }

    /** Sends a progress notification to each idle watch that requested them. Call this periodically. */
    public void notifyProgress() {
        change(WatchQueue::notifyProgress);
    }

    /** Ends all watches. */
    @Override
    public void close() {
        listener = WatchStream::ignore;
        replication.run(_ -> {
            isClosed = true;
            state.close(queue);
        });
    }

    @Override
    public void announce() {
        listener.run();
    }

    private Optional<WatchMessage> poll() {
        return replication.call(_ -> queue.poll());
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
