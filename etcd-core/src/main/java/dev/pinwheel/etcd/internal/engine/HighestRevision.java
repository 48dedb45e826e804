package dev.pinwheel.etcd.internal.engine;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.internal.failover.Probe;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The highest index that a client has seen of its cluster, so that a read never returns an older state than an earlier
 * one (F16). Thread-safe.
 *
 * <p>A member that has confirmed a quorum has all earlier changes. If its index is lower even then, the cluster was
 * restored from a backup, and the lower index counts.
 */
final class HighestRevision {

    /**
     * A larger step counts only if a second response confirms it, because one wrong index would block all later reads.
     */
    private static final long LARGEST_STEP = 1_000_000;

    private final Engine engine;
    private final AtomicReference<Seen> seen = new AtomicReference<>(new Seen("", 0, 0, 0));
    private final AtomicBoolean isProbing = new AtomicBoolean();
    private volatile Optional<Quorum> lastQuorum = Optional.empty();

    HighestRevision(Engine engine) {
        this.engine = engine;
    }

    /** A quorum probe that a target has passed on this connection. Behind a balancer, another has another member. */
    private record Quorum(Connection connection, long askedAt, long answeredAt) {}

    /**
     * What responses have said.
     *
     * @param cluster the cluster that the indexes belong to
     * @param highest the highest index that counts
     * @param since when the client first saw that index
     * @param doubtful an index that is too high to count before another response confirms it; 0 for none
     */
    private record Seen(String cluster, long highest, long since, long doubtful) {

        /**
         * Returns the state after a response.
         *
         * @param completeAt a time up to which the member has all changes, if one is known
         */
        Seen with(String from, long index, Optional<Long> completeAt, long now) {
            if (!from.equals(cluster)) {
                return new Seen(from, 0, now, 0).with(from, index, completeAt, now);
            }
            if (index < highest && completeAt.filter(time -> time - since > 0).isPresent()) {
                return new Seen(cluster, index, now, 0);
            }
            if (index - highest <= LARGEST_STEP) {
                return index <= highest ? this : new Seen(cluster, index, now, doubtful);
            }
            boolean isConfirmed = doubtful > 0 && Math.abs(index - doubtful) <= LARGEST_STEP;
            return isConfirmed
                    ? new Seen(cluster, Math.max(index, doubtful), now, 0)
                    : new Seen(cluster, highest, since, index);
        }
    }

    /** Records the index of a response. A read fails if an earlier response had a higher index. */
    AttemptResult check(Request request, Connection connection, Response answer) {
        long index = engine.protocol().revision(answer);
        if (index <= 0) {
            return answer; // etcd sends 0 when it refuses a request before it has asked its store.
        }
        String cluster = engine.protocol().clusterId(answer);
        Optional<Long> completeAt = completeAt(request, connection, answer);
        long time = System.nanoTime();
        Seen now = requireNonNull(seen.updateAndGet(before -> before.with(cluster, index, completeAt, time)));
        if (index >= now.highest() || request.kind().isWrite()) {
            return answer;
        }
        probe(connection);
        String lag = "lags behind: it is at index " + index + ", and the client has seen " + now.highest();
        return new FailedAttempt(new EndpointFailure.Lagging(answer.endpoint(), lag), false);
    }

    /** Writes do not count: a member may report the index from before one that changes nothing. */
    private Optional<Long> completeAt(Request request, Connection connection, Response answer) {
        if (!request.kind().isWrite() && engine.protocol().needsQuorum(request)) {
            return Optional.of(answer.sentAt());
        }
        return lastQuorum
                .filter(quorum -> quorum.connection().equals(connection) && answer.sentAt() - quorum.answeredAt() > 0)
                .filter(quorum -> !request.kind().isWrite())
                .map(Quorum::askedAt);
    }

    /** Lets a client that only reads without a quorum notice a restore, too. */
    private void probe(Connection connection) {
        if (!engine.settings().probes().isOff() && isProbing.compareAndSet(false, true)) {
            long askedAt = System.nanoTime();
            engine.probes().send(connection.target(), Probe.QUORUM, result -> {
                if (result == Probe.Result.HEALTHY) {
                    lastQuorum = Optional.of(new Quorum(connection, askedAt, System.nanoTime()));
                }
                isProbing.set(false);
            });
        }
    }
}
