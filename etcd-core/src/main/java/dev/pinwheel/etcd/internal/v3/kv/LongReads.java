package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.v3.Refusals;
import java.util.function.Supplier;

/** Keeps a read that spans several requests consistent: all responses must be from the same revision and cluster. */
final class LongReads {
    /** The placeholder cluster ID used until the first response arrives. */
    static final String UNKNOWN_CLUSTER = "";

    private static final int MAX_ATTEMPTS = 3;

    private LongReads() {}

    /**
     * Wraps a read so that it restarts if its revision is compacted, up to a total of {@link #MAX_ATTEMPTS} attempts.
     */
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
     * Checks that a response is from the expected cluster, because the client may switch clusters between requests
     * (K5.4). Returns the cluster ID to expect in the next response.
     *
     * @throws RefusedException with reason {@code COMPACTED} if the cluster changed. The new cluster does not have the
     *     snapshot being read, even if it has a revision with the same number
     */
    static String requireCluster(String expected, String found) {
        if (found.equals(UNKNOWN_CLUSTER) || found.equals("0")) { // The response has no cluster ID (C10.1).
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
