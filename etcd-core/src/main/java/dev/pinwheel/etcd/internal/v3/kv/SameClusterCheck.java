package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;

/** Keeps a read of several requests in one cluster (K5.4). The client may follow another one between two of them. */
final class SameClusterCheck {
    /** Before the first response. */
    static final String UNKNOWN = "";

    private SameClusterCheck() {}

    /**
     * Returns the id that the next response must have.
     *
     * @throws RefusedException as after a compaction: another cluster does not know the state that the read has begun
     *     with, even if it has a revision with that number
     */
    static String require(String expected, String found) {
        if (found.equals(UNKNOWN) || found.equals("0")) { // Says nothing (C10.1).
            return expected;
        }
        if (!expected.equals(UNKNOWN) && !expected.equals(found)) {
            throw new RefusedException(
                    Reason.COMPACTED,
                    "the read has begun in cluster " + expected + ", and the client now uses another cluster, " + found
                            + "; read the range again");
        }
        return found;
    }
}
