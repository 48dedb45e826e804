package dev.pinwheel.etcd.internal.health;

import dev.pinwheel.etcd.internal.engine.Call;
import dev.pinwheel.etcd.internal.engine.CallContext;
import dev.pinwheel.etcd.internal.engine.Connection;
import dev.pinwheel.etcd.internal.engine.Purpose;
import dev.pinwheel.etcd.internal.failover.FailoverPolicy;
import dev.pinwheel.etcd.internal.failover.Probe;
import dev.pinwheel.etcd.internal.failover.ResponseStats;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out whether an overdue quorum probe is only queued behind other data, such as watch events (F13.13).
 *
 * <p>The check sends a later request over the same connection, which the member serves from memory. A congested link
 * delays both responses. So if such requests keep overtaking the probe, the member is at fault. Thread-safe.
 */
final class CongestionCheck {
    /** Longer than any probe's timeout. A request is cancelled when the probe ends. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /**
     * One is not enough: the response to a slightly slow probe may be queued behind a burst that the request missed.
     */
    private static final int OVERTAKES_NEEDED = 2;

    private final CallContext context;
    private final Connection connection;
    private final ResponseStats quorum;
    private final long probeSentAt;
    private final long headStart;
    private final CompletableFuture<Boolean> probeEnded = new CompletableFuture<>();
    private volatile boolean wasOvertaken;

    /** Creates the check for a quorum probe that is about to be sent. */
    CongestionCheck(CallContext context, Connection connection) {
        this.context = context;
        this.connection = connection;
        this.quorum = connection.stats().of(Probe.QUORUM);
        this.probeSentAt = context.runtime().nanoTime();
        this.headStart = FailoverPolicy.headStart(quorum);
    }

    void start() {
        schedule(1);
    }

    /**
     * Ends the check.
     *
     * @param hasFailed whether the probe was rejected, timed out or lost its connection
     */
    void onProbeEnded(boolean hasFailed) {
        if (wasOvertaken) {
            // If the member is very slow, the probe times out before a second request can overtake it.
            quorum.ruleOutCongestion(probeSentAt, context.runtime().nanoTime());
        }
        probeEnded.complete(true);
        // Only a quick rejection shows that the link is clear. A healthy member also rejects probes during an election,
        // and the next probe may be queued like this one.
        if (hasFailed && context.runtime().nanoTime() - probeSentAt < FailoverPolicy.MIN_STEP) {
            quorum.ruleOutCongestion(probeSentAt, probeSentAt);
        }
    }

    private void schedule(int round) {
        context.timer().after(Duration.ofNanos(headStart), () -> run(round)).cancelWhenDone(probeEnded);
    }

    private void run(int round) {
        if (probeEnded.isDone() || quorum.lastAt() - probeSentAt > 0) {
            return;
        }
        if (!quorum.mayBeCongested(context.runtime().nanoTime())) {
            schedule(round); // Data may start to arrive later.
            return;
        }
        Call later = new Call(
                context.probing(connection.target(), Purpose.MONITOR_PROBE, TIMEOUT),
                context.protocol().localProbe(),
                Optional.of(connection));
        Futures.onSuccess(later.start(), _ -> {
            wasOvertaken = true;
            if (round < OVERTAKES_NEEDED) {
                schedule(round + 1);
            } else if (!probeEnded.isDone()) {
                quorum.ruleOutCongestion(probeSentAt, context.runtime().nanoTime() - round * headStart);
            }
        });
        Futures.onSuccess(probeEnded, _ -> later.cancel("the quorum probe has ended"));
    }
}
