package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.observe.WatchLag;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.stream.Source;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Buffers a watch's events until its listener requests them, and tracks the position that the listener has reached.
 * Only one thread at a time may modify the backlog, but any thread may read its size and position.
 */
final class Backlog {
    private static final long MEBIBYTE = 1024L * 1024;
    private static final long LARGE = MEBIBYTE;
    private static final long MAX_BYTES = 16 * MEBIBYTE;
    private static final long MAX_TOTAL_BYTES = 64 * MEBIBYTE;
    private static final long OVERHEAD_BYTES = 200;

    private record Waiting(WatchEvent event, long since) {}

    private final ClientRuntime runtime;
    private final Source.Listener<WatchEvent> listener;
    private final Queue<Waiting> events = new ArrayDeque<>(1); // Most events are delivered immediately.
    private final WatchLag lag;
    private long demand;
    private final AtomicLong bytes = new AtomicLong();
    private final WaitingBytes totalBytes;
    private final Runnable whenMoved;
    private volatile WatchPosition position;
    private Runnable onCaughtUp = () -> {};

    /**
     * Creates an empty backlog.
     *
     * @param whenMoved runs when the position has moved. Must not block
     * @param totalBytes the combined size of all the client's backlogs
     */
    Backlog(
            Source.Listener<WatchEvent> listener,
            WatchPosition start,
            Runnable whenMoved,
            WaitingBytes totalBytes,
            ClientRuntime runtime) {
        this.lag = new WatchLag(runtime);
        this.runtime = runtime;
        this.listener = listener;
        this.position = start;
        this.whenMoved = whenMoved;
        this.totalBytes = totalBytes;
    }

    /** Returns whether the backlog is so large that a dedicated stream should pause reading. */
    boolean isLarge() {
        return bytes.get() > LARGE || isFull();
    }

    /**
     * Returns whether the watch has to leave its shared stream. When the memory for all backlogs runs short, watches
     * with large backlogs leave first, which saves the remaining memory for listeners that keep up.
     */
    boolean isFull() {
        long own = bytes.get();
        long total = totalBytes.total();
        return own > MAX_BYTES || (own > LARGE && total > MAX_TOTAL_BYTES / 2) || (own > 0 && total > MAX_TOTAL_BYTES);
    }

    /**
     * Adds {@code count} bytes to this backlog's size and to the client's total. Used, for example, to account for a
     * response whose events are not queued yet.
     */
    void reserve(long count) {
        bytes.addAndGet(count);
        totalBytes.add(count);
    }

    /** Subtracts bytes that {@link #reserve} has added. */
    void release(long count) {
        reserve(-count);
    }

    void add(WatchEvent event) {
        count(event, 1);
        boolean hasToWait = events.size() >= demand; // Read the clock only for the few events that have to wait.
        events.add(new Waiting(event, hasToWait ? runtime.nanoTime() : 0));
    }

    /** Returns how many nanoseconds the oldest event has waited. Thread-safe. */
    long lag() {
        return lag.nanos();
    }

    boolean isEmpty() {
        return events.isEmpty();
    }

    /** Adds to the number of events that the listener has requested. */
    void request(int more) {
        demand = more == Integer.MAX_VALUE ? Long.MAX_VALUE / 2 : demand + more; // Effectively unlimited.
    }

    WatchPosition position() {
        return position;
    }

    /** Advances the listener's position. All events up to {@code reached} must already have been delivered. */
    void moveTo(WatchPosition reached) {
        if (!position.equals(reached)) {
            position = reached;
            whenMoved.run();
        }
    }

    /** Registers an action that {@link #deliver} runs once, as soon as {@link #isLarge} is false. */
    void whenCaughtUp(Runnable action) {
        onCaughtUp = action;
    }

    /**
     * Delivers as many events as the listener has requested. {@code received} is the position that the listener reaches
     * when it has taken all queued events.
     */
    void deliver(WatchPosition received) {
        while (demand > 0 && !events.isEmpty()) {
            demand--;
            WatchEvent event = events.remove().event();
            count(event, -1);
            listener.event(event);
        }
        if (events.isEmpty()) {
            lag.caughtUp();
        } else {
            lag.behindSince(events.element().since());
        }
        // Advance the position only if demand remains, which proves that the listener has consumed every event
        // delivered so far.
        if (demand > 0) {
            moveTo(received);
        }
        if (!isLarge()) {
            Runnable action = onCaughtUp;
            onCaughtUp = () -> {};
            action.run();
        }
    }

    void clear() {
        while (!events.isEmpty()) {
            count(events.remove().event(), -1); // One by one, so that a second try cannot subtract an event twice.
        }
    }

    /** Adds an event's estimated memory to the counts if {@code sign} is 1, and subtracts it if {@code sign} is -1. */
    private void count(WatchEvent event, int sign) {
        switch (event) {
            case WatchEvent.Put put -> {
                count(put.entry(), sign);
                put.previous().ifPresent(previous -> count(previous, sign));
            }
            case WatchEvent.Delete delete -> {
                reserve(sign * (OVERHEAD_BYTES + delete.keyBytes().length()));
                delete.previous().ifPresent(previous -> count(previous, sign));
            }
            // Ignore the size of a snapshot's entries, because at most one snapshot is ever queued.
            case WatchEvent.Snapshot _ -> reserve(sign * OVERHEAD_BYTES);
        }
    }

    private void count(KeyValue entry, int sign) {
        long size = sizeOf(entry);
        bytes.addAndGet(sign * size);
        totalBytes.add(sign * (size - totalBytes.share(entry, sign)));
    }

    static long sizeOf(KeyValue entry) {
        return OVERHEAD_BYTES + entry.keyBytes().length() + entry.valueBytes().length();
    }
}
