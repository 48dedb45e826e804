package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.v3.Refusals;
import java.util.function.Supplier;

/** Keeps a read of several requests at one revision of one cluster. */
final class LongReads {
    /** The id of the cluster before the first response. */
    static final String UNKNOWN_CLUSTER = "";

    private static final int MAX_ATTEMPTS = 3;

    private LongReads() {}

    /** Returns a read that begins again if the cluster has compacted the revision of its first request. */
    static <T> Steps<T> restartIfCompacted(Supplier<Steps<T>> read) {
        return attempt(read, MAX_ATTEMPTS);
    }

    private static <T> Steps<T> attempt(Supplier<Steps<T>> read, int attemptsLeft) {
        return read.get().then(Steps::done, failure -> {
            if (attemptsLeft > 1 && Refusals.is(failure, Reason.COMPACTED)) {
                return attempt(read, attemptsLeft - 1);
            }
            throw failure;
        });
    }

    /**
     * Returns the id that the next response must have. The client may follow another cluster between two requests
     * (K5.4).
     *
     * @throws RefusedException as after a compaction: another cluster does not know the state that the read has begun
     *     with, even if it has a revision with that number
     */
    static String requireCluster(String expected, String found) {
        if (found.equals(UNKNOWN_CLUSTER) || found.equals("0")) { // Says nothing (C10.1).
            return expected;
        }
        if (!expected.equals(UNKNOWN_CLUSTER) && !expected.equals(found)) {
            throw new RefusedException(
                    Reason.COMPACTED,
                    "the client switched from cluster " + expected + " to cluster " + found
 + " during the read. Read the range again");
        }
        return found;
    }
}
