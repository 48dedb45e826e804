package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Decides which of the waiting puts the next transaction has. */
final class PutSelection {
    static final int MOST_PUTS = 127; // Servers accept 128 operations by default, and one changes the guard.
    static final long MOST_BYTES = 1024 * 1024; // A larger put is sent by itself.

    private PutSelection() {}

    /** A put that waits. */
    interface Candidate {
        /** Returns the key with its namespace. */
        Bytes key();

        /** Returns the number of bytes that count. */
        long size();

        /** Returns what the puts of one transaction must have in common. */
        Object scope();

        /** Returns whether there is no time left to send it. */
        boolean isLate();

        /** Returns whether its lease exists, if it needs one. */
        boolean isReady();
    }

    /**
     * Returns the first put that can be sent, and those after it that can join it. Puts of one key keep their order:
     * each waits until the one before it has ended.
     *
     * @param busyKeys the keys of the puts that are under way
     */
    static <P extends Candidate> List<P> next(Collection<P> waiting, Set<Bytes> busyKeys) {
        List<P> chosen = new ArrayList<>();
        Set<Bytes> seen = new HashSet<>();
        long bytes = 0;
        for (P put : waiting) {
            if (busyKeys.contains(put.key()) || put.isLate() || !seen.add(put.key()) || !put.isReady()) {
                continue;
            }
            if (chosen.isEmpty() || put.scope().equals(chosen.get(0).scope())) {
                bytes += put.size();
                if (!chosen.isEmpty() && bytes > MOST_BYTES) {
                    return chosen;
                }
                chosen.add(put);
                if (chosen.size() == MOST_PUTS) {
                    return chosen;
                }
            }
        }
        return chosen;
    }
}
