package dev.pinwheel.etcd.embedded.state.v3;

import java.util.ArrayList;
import java.util.List;

/** All changes since the last compaction, oldest first. */
final class History {
    private final List<KeyValue> changes;

    History() {
        this(new ArrayList<>());
    }

    private History(List<KeyValue> changes) {
        this.changes = changes;
    }

    void add(KeyValue change) {
        changes.add(change);
    }

    int size() {
        return changes.size();
    }

    KeyValue get(int position) {
        return changes.get(position);
    }

    /** Returns the position of the first change at {@code revision} or later. */
    int positionOf(long revision) {
        int low = 0;
        int high = changes.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (changes.get(middle).modRevision() < revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the changes up to a revision. The list is only valid until the next change. */
    List<KeyValue> upTo(long revision) {
        return changes.subList(0, positionOf(revision + 1));
    }

    void removeBefore(long revision) {
        changes.subList(0, positionOf(revision)).clear();
    }

    History copy() {
        return new History(new ArrayList<>(changes));
    }
}
