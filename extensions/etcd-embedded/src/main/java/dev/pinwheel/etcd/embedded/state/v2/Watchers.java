package dev.pinwheel.etcd.embedded.state.v2;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The registered v2 watchers, indexed by key. */
final class Watchers {
    // Each key's watchers are kept in registration order.
    private final Map<Key, Map<Long, Watcher>> byKey = new HashMap<>();
    private final Map<Long, Key> keys = new HashMap<>();
    private long lastId;

    /** A watcher for events at or after the index {@code since} (unsigned). */
    private record Watcher(long id, WatchRequest watch, long since) {

        boolean waitsFor(Event event) {
            return Long.compareUnsigned(event.index(), since) >= 0;
        }
    }

    /** Adds a watcher, and returns its id. */
    long add(WatchRequest watch, long since) {
        lastId++;
        Watcher watcher = new Watcher(lastId, watch, since);
        keys.put(lastId, watch.key());
        byKey.computeIfAbsent(watch.key(), _ -> new LinkedHashMap<>()).put(lastId, watcher);
        return lastId;
    }

    /** Does nothing if there is no watcher with this id. */
    void remove(long id) {
        Key key = keys.remove(id);
        if (key != null) {
            Map<Long, Watcher> watchers = byKey.getOrDefault(key, Map.of());
            watchers.remove(id);
            removeIfEmpty(key, watchers);
        }
    }

    int count() {
        return keys.size();
    }

    /**
     * Returns the deliveries for the watchers that match an event, and removes the one-shot watchers among them.
     *
     * <p>Like etcd, notifies the watchers of removed nodes first, then those along the path from the root. As a result,
     * a streaming watch on a removed directory receives the event twice.
     */
    List<Delivery> deliver(Event event, List<Key> removed) {
        List<Delivery> deliveries = new ArrayList<>();
        removed.forEach(key -> deliverAt(key, event, true, deliveries));
        Key subject = event.node().key();
        deliverAt(Key.ROOT, event, false, deliveries);
        subject.pathFromRoot().forEach(key -> deliverAt(key, event, key.equals(subject), deliveries));
        return deliveries;
    }

    private void deliverAt(Key key, Event event, boolean includesDirect, List<Delivery> deliveries) {
        Map<Long, Watcher> watchers = byKey.getOrDefault(key, Map.of());
        if (watchers.isEmpty() || (!includesDirect && event.node().key().isHiddenFrom(key))) {
            return;
        }
        for (Iterator<Watcher> all = watchers.values().iterator(); all.hasNext(); ) {
            Watcher watcher = all.next();
            if ((includesDirect || watcher.watch().recursive()) && watcher.waitsFor(event)) {
                deliveries.add(new Delivery(watcher.id(), event));
                if (!watcher.watch().stream()) {
                    all.remove();
                    keys.remove(watcher.id());
                }
            }
        }
        removeIfEmpty(key, watchers);
    }

    private void removeIfEmpty(Key key, Map<Long, Watcher> watchers) {
        if (watchers.isEmpty()) {
            byKey.remove(key);
        }
    }
}
