package dev.pinwheel.etcd.embedded.state.v2;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** The last 1,000 changes of the store, including those without an event. */
final class History {
    private static final int CAPACITY = 1000;

    private final Deque<Recorded> changes = new ArrayDeque<>(CAPACITY);

    private record Recorded(long index, Optional<Event> event) {}

    History copy() {
        History copy = new History();
        copy.changes.addAll(changes);
        return copy;
    }

    void add(Event event) {
        add(new Recorded(event.index(), Optional.of(event)));
    }

    /** Records a change that has no event: a refresh, or an internal change such as a member starting. */
    void addSilent(long index) {
        add(new Recorded(index, Optional.empty()));
    }

    /** Returns the first event at or after {@code index} (unsigned) that matches the watch. */
    Optional<Event> firstFor(WatchRequest watch, long index) throws KeysException {
        long oldest = changes.isEmpty() ? 0 : changes.getFirst().index();
        if (Long.compareUnsigned(index, oldest) < 0) {
            String range = "[" + oldest + "/" + Long.toUnsignedString(index) + "]";
            throw new KeysException(KeysErrorCode.HISTORY_CLEARED, "the requested history has been cleared " + range);
        }
        return changes.stream()
                .filter(change -> Long.compareUnsigned(change.index(), index) >= 0)
                .flatMap(change -> change.event().stream())
                .filter(event -> concerns(event, watch))
                .findFirst();
    }

    private void add(Recorded change) {
        if (changes.size() == CAPACITY) {
            changes.removeFirst();
        }
        changes.addLast(change);
    }

    // As in etcd, history matching differs from live matching: it includes hidden nodes, and it matches a deleted
    // directory by string prefix, so a watch on /foobar sees the deletion of /foo.
    private static boolean concerns(Event event, WatchRequest watch) {
        Key key = event.node().key();
        return key.equals(watch.key())
                || (watch.recursive() && key.isBelow(watch.key()))
                || (event.removesDirectory() && watch.key().path().startsWith(key.path()));
    }
}
