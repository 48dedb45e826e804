package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.WatchPosition;

/**
 * Delivers the backlog of a watch, and keeps the position that the listener has reached. One thread at a time may use
 * it, and any thread may ask for the position.
 */
final class Delivery {
    private final Backlog backlog;
    private final Runnable whenMoved;
    private volatile WatchPosition position;
    private Runnable takeMore = () -> {};

    /**
     * Nothing was delivered yet.
     *
     * @param whenMoved runs when the position has moved. Must not block
     */
    Delivery(Backlog backlog, WatchPosition start, Runnable whenMoved) {
        this.backlog = backlog;
        this.position = start;
        this.whenMoved = whenMoved;
    }

    WatchPosition position() {
        return position;
    }

    /** Moves the position, because no event before it is left for the listener. */
    void moveTo(WatchPosition reached) {
        if (!position.equals(reached)) {
            position = reached;
            whenMoved.run();
        }
    }

    /** Lets {@link #deliver} run an action once, when the listener has taken most events. */
    void whenCaughtUp(Runnable action) {
        takeMore = action;
    }

    /**
     * Delivers what the listener wants.
     *
     * @param received the position after the backlog
     */
    void deliver(WatchPosition received) {
        // While an event waits, or was delivered and perhaps not taken, the position stays before it.
        if (backlog.deliver()) {
            moveTo(received);
        }
        if (!backlog.isLarge()) {
            Runnable take = takeMore;
            takeMore = () -> {};
            take.run();
        }
    }
}
