package dev.pinwheel.etcd.embedded.state.v3;

import java.util.ArrayList;
import java.util.Optional;

/** One key's revisions since the last compaction, including the revision that was current at that compaction. */
final class Revisions {
    // Most keys have one revision.
    private final ArrayList<KeyValue> all = new ArrayList<>(1);

    void add(KeyValue revision) {
        all.add(revision);
    }

    /** Returns the newest revision; empty if the key is deleted. */
    Optional<KeyValue> current() {
        return at(Long.MAX_VALUE);
    }

    /** Returns the value at a revision of the store; empty if the key did not exist then. */
    Optional<KeyValue> at(long revision) {
        int position = positionAfter(revision) - 1;
        return position < 0 ? Optional.empty() : Optional.of(all.get(position)).filter(found -> !found.isDeletion());
    }

    /**
     * Returns the first revision at or after {@code revision} that changes this key, or {@code Long.MAX_VALUE} if there
     * is none.
     */
    long nextChange(long revision) {
        int position = positionAfter(revision - 1);
        return position == all.size() ? Long.MAX_VALUE : all.get(position).modRevision();
    }

    /** Removes the revisions that a compaction makes unreadable. Returns whether any are left. */
    boolean compact(long revision) {
        int current = positionAfter(revision) - 1;
        // Keep a deletion at exactly the compacted revision, because a watch can still start there.
        boolean isDeletedBefore = current >= 0
                && all.get(current).isDeletion()
                && all.get(current).modRevision() < revision;
        int removed = isDeletedBefore ? current + 1 : current;
        if (removed > 0) {
            all.subList(0, removed).clear();
            all.trimToSize();
        }
        return !all.isEmpty();
    }

    Iterable<KeyValue> all() {
        return all;
    }

    Revisions copy() {
        Revisions copy = new Revisions();
        copy.all.addAll(all);
        return copy;
    }

    /** Returns the position of the first revision after {@code revision}. */
    private int positionAfter(long revision) {
        int low = 0;
        int high = all.size();
        if (high > 0 && all.get(high - 1).modRevision() <= revision) {
            return high;
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (all.get(middle).modRevision() <= revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
