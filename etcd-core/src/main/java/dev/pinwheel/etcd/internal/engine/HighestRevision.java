package dev.pinwheel.etcd.internal.engine;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.EndpointFailure;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The highest index that a client has seen of its cluster, so that a read never returns an older state than an earlier
 * one (F16). Thread-safe.
 */
final class HighestRevision {
    /**
     * A larger step counts only if a second response confirms it, because one wrong index would block all later reads.
     */
    private static final long LARGEST_STEP = 1_000_000;

    private final Protocol protocol;
    private final AtomicReference<Seen> seen = new AtomicReference<>(new Seen("", 0, 0));

    HighestRevision(Protocol protocol) {
        this.protocol = protocol;
    }

    /**
     * What responses have said.
     *
     * @param cluster the cluster that the indexes belong to
     * @param highest the highest index that counts
     * @param doubtful an index that is too high to count before another response confirms it; 0 for none
     */
    private record Seen(String cluster, long highest, long doubtful) {

        Seen with(String from, long index) {
            if (!from.equals(cluster)) {
                return new Seen(from, 0, 0).with(from, index);
            }
            if (index - highest <= LARGEST_STEP) {
                return index <= highest ? this : new Seen(cluster, index, doubtful);
            }
            boolean isConfirmed = doubtful > 0 && Math.abs(index - doubtful) <= LARGEST_STEP;
            return isConfirmed ? new Seen(cluster, Math.max(index, doubtful), 0) : new Seen(cluster, highest, index);
        }
    }

    /** Records the index of a response. A read fails if an earlier response had a higher index. */
    AttemptResult check(Request request, Response answer) {
        long index = protocol.revision(answer);
        if (index <= 0) {
            return answer; // etcd sends 0 when it refuses a request before it has asked its store.
        }
        String cluster = protocol.clusterId(answer);
        Seen now = requireNonNull(seen.updateAndGet(before -> before.with(cluster, index)));
        if (index >= now.highest() || request.kind().isWrite()) {
            return answer;
        }
        String lag = "lags behind: it is at index " + index + ", and the client has seen " + now.highest();
        return new FailedAttempt(new EndpointFailure.Lagging(answer.endpoint(), lag), false);
    }
}
