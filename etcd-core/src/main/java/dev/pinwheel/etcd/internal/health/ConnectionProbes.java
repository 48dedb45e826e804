package dev.pinwheel.etcd.internal.health;

import dev.pinwheel.etcd.internal.engine.Connection;
import dev.pinwheel.etcd.internal.failover.Evidence;
import dev.pinwheel.etcd.internal.failover.Moment;
import dev.pinwheel.etcd.internal.failover.Probe;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.time.Duration;
import java.util.function.BiConsumer;

/** Sends the probes of one connection, and adds their results to its {@link Evidence}. Runs on the timer's thread. */
final class ConnectionProbes {
    private final Connection connection;
    private final Evidence evidence;
    private final Probes probes;
    private final Timer timer;
    private final BiConsumer<Probe, Probe.Result> whenProbed;
    private LastProbe liveness;
    private LastProbe quorum;
    private LastProbe term;
    private boolean hasToken; // The last quorum probe.
    private boolean isTokenDoubted;

    ConnectionProbes(Connection connection, Probes probes, Timer timer, BiConsumer<Probe, Probe.Result> whenProbed) {
        this.connection = connection;
        this.evidence = connection.evidence();
        this.probes = probes;
        this.timer = timer;
        this.whenProbed = whenProbed;
        this.liveness = LastProbe.none(timer.runtime().nanoTime());
        this.quorum = liveness;
        this.term = liveness;
    }

    LastProbe last(Probe probe) {
        return probe == Probe.LIVENESS ? liveness : quorum;
    }

    boolean hasAskedSince(long time) {
        return liveness.sentAt() - time >= 0 || quorum.sentAt() - time >= 0;
    }

    boolean isAnyOpen() {
        return liveness.isOpen() || quorum.isOpen() || term.isOpen();
    }

    /** Sends a probe, unless one is open or has ended less than the pause ago. Returns whether it has. */
    boolean ask(Probe probe, long pause, Moment now) {
        boolean isFree = last(probe).isFree(pause, now);
        if (isFree) {
            send(probe, false, now);
        }
        return isFree;
    }

    /**
     * Sends a liveness probe if nothing has arrived for the time. An open one is superseded, because it may be lost.
     */
    void askIfQuiet(long time, Moment now) {
        if (!evidence.isUnanswered() && now.hasPassed(time, evidence.heardAt())) {
            send(Probe.LIVENESS, false, now);
        }
    }

    /** Sends the regular quorum probe, unless one is open or was sent within the interval. */
    void askRegularly(long interval, Moment now) {
        if (!quorum.isOpen() && now.hasPassed(interval, quorum.sentAt())) {
            send(Probe.QUORUM, !isTokenDoubted && probes.needsToken(connection.endpoint()), now);
        }
    }

    /** Repeats a late probe without its token: after a restore, a member can wait for ever to learn an old token. */
    void dropLateToken(Moment now) {
        if (quorum.isOpen() && hasToken && evidence.lacksQuorumFor(evidence.probeTime(Probe.QUORUM), now)) {
            send(Probe.QUORUM, false, now);
        }
    }

    /** Asks for the raft term, once for all the writes that wait (F20). */
    void askForTerm(long pause, Moment now) {
        long sentAt = now.nanoTime();
        if (!term.isOpen() && now.hasPassed(pause, term.sentAt())) {
            term = term.sent(sentAt);
            evidence.askedForTerm(sentAt);
            Futures.onSuccess(
                    probes.askTerm(connection),
                    told -> timer.after(Duration.ZERO, () -> {
                        term = term.ended(sentAt, Probe.Result.INCONCLUSIVE, sentAt);
                        evidence.toldTerm(told, sentAt);
                        whenProbed.accept(Probe.LIVENESS, Probe.Result.INCONCLUSIVE);
                    }));
        }
    }

    private void send(Probe probe, boolean withToken, Moment now) {
        long sentAt = now.nanoTime();
        if (probe == Probe.QUORUM) {
            quorum = quorum.sent(sentAt);
            hasToken = withToken;
        } else {
            liveness = liveness.sent(sentAt);
        }
        evidence.asked(probe, sentAt);
        Futures.onSuccess(probes.send(connection, probe, withToken), result -> {
            long endedAt = timer.runtime().nanoTime();
            timer.after(Duration.ZERO, () -> {
                if (probe == Probe.QUORUM) {
                    quorum = quorum.ended(sentAt, result, endedAt);
                    isTokenDoubted = result != Probe.Result.HEALTHY;
                } else {
                    liveness = liveness.ended(sentAt, result, endedAt);
                }
                evidence.probed(probe, result, sentAt, endedAt);
                whenProbed.accept(probe, result);
            });
        });
    }
}
