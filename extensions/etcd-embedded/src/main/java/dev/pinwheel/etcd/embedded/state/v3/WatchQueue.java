package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/**
 * The watches on one client stream, and their outgoing messages.
 *
 * <p>The queue is bounded. If a watch's events do not fit, the watch is marked as behind, and later catches up from the
 * history. Not thread-safe.
 */
public final class WatchQueue {
    private static final Bytes FIRST_KEY = new Bytes("\0");
    private static final int MIN_CAPACITY = 128;
    private static final long ALL_WATCHES = -1;

    private final Watches watches;
    private final Map<Long, Watch> byId = new HashMap<>();
    private final Queue<WatchMessage> messages = new ArrayDeque<>();
    private final Set<Watch> behind = new LinkedHashSet<>();
    private long nextId;

    WatchQueue(Watches watches) {
        this.watches = watches;
    }

    /** Creates a watch. The next message tells the client whether it has started. */
    public void create(WatchRequest request) {
        Interval interval = Interval.of(request.key().isEmpty() ? FIRST_KEY : request.key(), request.rangeEnd());
        if (interval.isEmpty()) {
            refuse("mvcc: watcher range is empty");
        } else if (request.watchId() != 0 && byId.containsKey(request.watchId())) {
            refuse("mvcc: duplicate watch ID provided on the WatchStream");
        } else {
            long id = request.watchId() == 0 ? chooseId() : request.watchId();
            long next = request.startRevision() == 0 ? revision() + 1 : request.startRevision();
            Watch watch = new Watch(this, id, request, interval, next);
            byId.put(id, watch);
            messages.add(WatchMessage.created(revision(), id));
            watches.start(watch);
        }
    }

    /** Rejects a request to create a watch. */
    public void refuse(String reason) {
        messages.add(WatchMessage.refused(revision(), reason));
    }

    /** Ends a watch. Does nothing if there is none with this id. */
    public void cancel(long id) {
        Optional.ofNullable(byId.remove(id)).ifPresent(watch -> {
            remove(watch);
            messages.add(WatchMessage.canceled(revision(), id));
        });
    }

    /**
     * Queues one progress notification for all watches. Since etcd 3.5, does nothing unless they are all up to date.
     */
    public void reportProgress() {
        boolean reportsEarly = !watches.store().version().isAtLeast(EtcdVersion.V3_5) && !watches.isSuspended();
        if (reportsEarly || areUpToDate(byId.values())) {
            messages.add(WatchMessage.progress(revision(), ALL_WATCHES));
        }
    }

    /**
     * Queues a progress notification for each up-to-date watch that requested them and has had no events since the last
     * call.
     */
    public void notifyProgress() {
        for (Watch watch : byId.values()) {
            if (watch.request().notifiesProgress() && watch.startPeriod() && areUpToDate(Set.of(watch))) {
                messages.add(WatchMessage.progress(revision(), watch.id()));
            }
        }
    }

    /** Removes and returns the first message; empty if there is none. */
    public Optional<WatchMessage> poll() {
        return Optional.ofNullable(messages.poll());
    }

    /**
     * Reads a batch of events for one watch that is behind. Returns false if no watch is behind, or watches are
     * suspended.
     */
    public boolean readHistory() {
        Iterator<Watch> all = behind.iterator();
        boolean isBehind = all.hasNext() && !watches.isSuspended();
        if (isBehind) {
            Watch watch = all.next();
            all.remove();
            readHistory(watch);
        }
        return isBehind;
    }

    /** Returns whether a message is queued, or a watch is behind and may have events in the history. */
    public boolean hasNews() {
        return !messages.isEmpty() || !behind.isEmpty();
    }

    /** Ends all watches. */
    public void close() {
        byId.values().forEach(this::remove);
        byId.clear();
        messages.clear();
    }

    /** Adds a message with new events. Returns false if the queue is full. */
    boolean offer(Watch watch, List<Event> events) {
        boolean hasRoom = messages.size() < MIN_CAPACITY + byId.size();
        if (hasRoom) {
            add(watch, events);
        }
        return hasRoom;
    }

    void addBehind(Watch watch) {
        behind.add(watch);
    }

    private void readHistory(Watch watch) {
        long compacted = watches.store().compacted();
        // Like etcd 3.4, treats negative revisions as compacted, even if there was no compaction.
        if (watch.next() < Math.max(0, compacted)) {
            watch.end();
            messages.add(WatchMessage.compacted(watch.id(), compacted));
        } else {
            List<Event> events = watches.readHistory(watch);
            if (!events.isEmpty()) {
                add(watch, events);
            }
        }
    }

    private void add(Watch watch, List<Event> events) {
        watch.interruptQuiet();
        if (watch.request().fragments()) {
            messages.addAll(WatchMessage.fragments(revision(), watch.id(), events));
        } else {
            messages.add(WatchMessage.events(revision(), watch.id(), events));
        }
    }

    private boolean areUpToDate(Collection<Watch> some) {
        return !some.isEmpty()
                && some.stream()
                        .allMatch(watch -> !watch.hasEnded()
                                && !behind.contains(watch)
                                && watch.request().startRevision() <= revision());
    }

    private void remove(Watch watch) {
        watches.remove(watch);
        behind.remove(watch);
    }

    private long chooseId() {
        while (byId.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    private long revision() {
        return watches.store().revision();
    }
}
