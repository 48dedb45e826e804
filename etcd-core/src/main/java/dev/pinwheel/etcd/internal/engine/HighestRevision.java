package dev.pinwheel.etcd.internal.engine;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.internal.protocol.AttemptResult;
import dev.pinwheel.etcd.internal.protocol.CallResult;
import dev.pinwheel.etcd.internal.protocol.FailedAttempt;
import dev.pinwheel.etcd.internal.protocol.Protocol;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Holds the highest index (a v3 revision or a v2 index) that a client has seen in its cluster, so that a read never
 * returns an older state than an earlier read (F16). Thread-safe.
 *
 * <p>A quorum read sees all earlier changes. So if a quorum read has a lower index, the cluster was restored from a
 * backup, and the lower index replaces the highest one.
 */
final class HighestRevision {

    /**
     * An index that jumps ahead by more than this is accepted only after a second response confirms it. Otherwise a
     * single bogus index would make all later reads fail.
     */
    private static final long MAX_UNCONFIRMED_JUMP = 1_000_000;

    /** The timeout for the quorum read that {@link #probe} sends. */
    static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final Protocol protocol;
    private final Settings settings;
    private final AtomicReference<Seen> seen = new AtomicReference<>(new Seen("", 0, 0, 0));
    private final AtomicBoolean isProbing = new AtomicBoolean();

    HighestRevision(Protocol protocol, Settings settings) {
        this.protocol = protocol;
        this.settings = settings;
    }

    /**
     * The indexes that responses have reported so far.
     *
     * @param cluster the ID of the cluster that the indexes belong to
     * @param highest the highest accepted index
     * @param since when the client first saw that index
     * @param unconfirmed an index that is so high that another response has to confirm it first; 0 for none
     */
    private record Seen(String cluster, long highest, long since, long unconfirmed) {

        Seen with(String from, long index, long now) {
            if (!from.equals(cluster)) {
                return new Seen(from, 0, now, 0).with(from, index, now);
            }
            if (index - highest <= MAX_UNCONFIRMED_JUMP) {
                return index <= highest ? this : new Seen(cluster, index, now, unconfirmed);
            }
            boolean isConfirmed = unconfirmed > 0 && Math.abs(index - unconfirmed) <= MAX_UNCONFIRMED_JUMP;
            return isConfirmed
                    ? new Seen(cluster, Math.max(index, unconfirmed), now, 0)
                    : new Seen(cluster, highest, since, index);
        }

        /**
         * Returns the state after a quorum read. If the read was sent after the client saw the highest index, and still
         * has a lower index, the cluster was restored, and the lower index becomes the highest.
         */
        Seen unlessRestored(String from, long index, long sentAt, long now) {
            boolean isRestored = from.equals(cluster) && index > 0 && index < highest && sentAt - since > 0;
            return isRestored ? new Seen(cluster, index, now, 0) : this;
        }
    }

    long index() {
        return requireNonNull(seen.get()).highest();
    }

    /**
     * Records the index of a response, and checks that a read is not out of date. A read is out of date if its index is
     * below {@code seenBefore}. Returns a failure for such a read, and otherwise the response.
     *
     * <p>The check ignores the indexes that the client has seen since it sent the read. Concurrent responses arrive in
     * any order, so a large, slow read would otherwise fail every time.
     *
     * @param seenBefore the value of {@link #index} when the request was sent
     */
    AttemptResult check(Request request, Response answer, long seenBefore) {
        long index = protocol.revision(answer);
        if (index <= 0) {
            return answer; // etcd reports 0 if it rejects a request before consulting its store.
        }
        if (protocol.isQuorumRead(request)) {
            lowerTo(answer);
        }
        String cluster = protocol.clusterId(answer);
        long time = settings.runtime().nanoTime();
        Seen now = requireNonNull(seen.updateAndGet(before -> before.with(cluster, index, time)));
        if (index >= Math.min(seenBefore, now.highest()) || request.kind().isWrite()) {
            return answer;
        }
        String lag = "stale response: the member is at index " + index + ", but the client has already seen "
                + now.highest();
        return new FailedAttempt(new EndpointFailure.Lagging(answer.endpoint(), lag), false);
    }

    private void lowerTo(Response ofQuorum) {
        String cluster = protocol.clusterId(ofQuorum);
        long index = protocol.revision(ofQuorum);
        long now = settings.runtime().nanoTime();
        seen.updateAndGet(before -> before.unlessRestored(cluster, index, ofQuorum.sentAt(), now));
    }

    /**
     * Sends a quorum read to find out why a member has reported too low an index: either the member lags, or the
     * cluster was restored from a backup. Only a quorum read can lower the highest index. So without this probe, a
     * client that sends no quorum reads of its own would reject every read after a restore.
     */
    void probe(Request lagging, Function<Request, CompletableFuture<CallResult>> send) {
        if (!settings.probes().isOff() && isProbing.compareAndSet(false, true)) {
            Futures.onSuccess(send.apply(protocol.quorumRead(lagging)), result -> {
                isProbing.set(false);
                if (result instanceof Response response) {
                    lowerTo(response);
                }
            });
        }
    }
}
