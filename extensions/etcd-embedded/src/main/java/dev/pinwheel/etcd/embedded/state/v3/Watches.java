package dev.pinwheel.etcd.embedded.state.v3;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The watches of a store. Not thread-safe. */
public final class Watches {
    // The maximum number of revisions in one catch-up batch, as in etcd.
    private static final int MAX_REVISIONS = 1_000;
    private static final int MAX_SKIPPED_CHANGES = 1_000;

    private final Store store;
    // The watches that are up to date and receive events as they happen.
    private final WatchIndex current = new WatchIndex();
    private long published;
    private int suspensions;

    public Watches(Store store) {
        this.store = store;
        this.published = store.revision();
    }

    /** Creates the queue of a client stream. */
    public WatchQueue open() {
        return new WatchQueue(this);
    }

    /** Sends the last request's changes to the watches. Returns the queues whose listeners must be notified. */
    public Set<WatchQueue> publish() {
        if (published == store.revision()) {
            return new LinkedHashSet<>();
        }
        History history = store.history();
        Map<Watch, List<Event>> events = new LinkedHashMap<>();
        for (int position = history.positionOf(published + 1); position < history.size(); position++) {
            collect(history.get(position), events);
        }
        published = store.revision();
        Set<WatchQueue> queues = new LinkedHashSet<>();
        events.forEach((watch, found) -> {
            if (!watch.queue().offer(watch, found)) {
                watch.continueFrom(published);
                fallBehind(watch);
            }
            queues.add(watch.queue());
        });
        return queues;
    }

    /**
     * Resynchronizes the watches after the store was restored from a snapshot, and returns their queues. They catch up
     * from the history, so they miss only compacted events.
     */
    public Set<WatchQueue> recover() {
        List<Watch> all = current.clear();
        all.forEach(watch -> {
            watch.continueFrom(published + 1);
            start(watch);
        });
        published = store.revision();
        Set<WatchQueue> queues = new LinkedHashSet<>();
        all.forEach(watch -> queues.add(watch.queue()));
        return queues;
    }

    /**
     * Stops delivering events to all watches, including new ones. Calls nest: each needs a matching {@link #resume}.
     */
    public void suspend() {
        suspensions++;
        for (Watch watch : current.clear()) {
            watch.continueFrom(published + 1);
            start(watch);
        }
    }

    /** Undoes one {@link #suspend}. After the last one, the watches can catch up from the history. */
    public void resume() {
        suspensions--;
    }

    boolean isSuspended() {
        return suspensions > 0;
    }

    Store store() {
        return store;
    }

    void start(Watch watch) {
        if (watch.next() > store.revision() && !isSuspended()) {
            current.add(watch);
        } else {
            watch.queue().addBehind(watch);
        }
    }

    void remove(Watch watch) {
        current.remove(watch);
    }

    /**
     * Reads up to 1,000 revisions of events for a watch that is behind. Once it has caught up, the watch receives live
     * events again.
     */
    List<Event> readHistory(Watch watch) {
        History history = store.history();
        List<Event> events = new ArrayList<>();
        int position = history.positionOf(watch.next());
        int revisions = 0;
        int skipped = 0;
        long last = 0;
        while (position < history.size()) {
            KeyValue change = history.get(position);
            boolean isNewRevision = change.modRevision() > last;
            if (isNewRevision && revisions == MAX_REVISIONS) {
                watch.continueFrom(change.modRevision());
                watch.queue().addBehind(watch);
                return events;
            }
            if (watch.includes(change.key()) && watch.wants(change)) {
                events.add(event(change, watch));
                revisions += isNewRevision ? 1 : 0;
                last = change.modRevision();
                skipped = 0;
            } else {
                skipped++;
            }
            position++;
            if (skipped > MAX_SKIPPED_CHANGES && position < history.size()) {
                position = skip(watch, change, position);
                skipped = 0;
            }
        }
        watch.continueFrom(store.revision() + 1);
        current.add(watch);
        return events;
    }

    /**
     * Skips ahead to the next revision that changes a watched key, and returns its position in the history. Uses the
     * key index, which is faster than scanning when most changes are unrelated. Does not skip in the middle of a
     * revision.
     */
    private int skip(Watch watch, KeyValue last, int position) {
        long revision = store.history().get(position).modRevision();
        return revision == last.modRevision()
                ? position
                : store.history().positionOf(store.keys().nextChange(watch.interval(), revision));
    }

    private void collect(KeyValue change, Map<Watch, List<Event>> events) {
        for (Watch watch : current.find(change.key())) {
            if (watch.wants(change)) {
                events.computeIfAbsent(watch, _ -> new ArrayList<>()).add(event(change, watch));
            }
        }
    }

    private Event event(KeyValue change, Watch watch) {
        return new Event(change, watch.request().wantsPrevious() ? store.before(change) : Optional.empty());
    }

    private void fallBehind(Watch watch) {
        current.remove(watch);
        watch.queue().addBehind(watch);
    }
}
