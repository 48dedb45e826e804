package dev.pinwheel.etcd.internal.health;

import dev.pinwheel.etcd.internal.engine.Connection;
import dev.pinwheel.etcd.internal.engine.FirstResponse;
import dev.pinwheel.etcd.internal.engine.Health.Finding;
import dev.pinwheel.etcd.internal.engine.Health.Waiting;
import dev.pinwheel.etcd.internal.failover.Evidence;
import dev.pinwheel.etcd.internal.failover.Moment;
import dev.pinwheel.etcd.internal.failover.Probe;
import dev.pinwheel.etcd.internal.failover.ProbeSettings;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Probes one connection while something waits for it, and acts on its {@link Evidence} (F13, F19). Runs on the timer's
 * thread.
 *
 * <p>Silence alone moves nothing, because the whole cluster or this process may be slow. Calls and streams move only
 * when another target, or a new connection, has answered what this one has not.
 */
final class ConnectionCheck {
    private static final long SHORT_PAUSE = Duration.ofMillis(250).toNanos();
    private static final long USUAL_PAUSE = Duration.ofSeconds(1).toNanos();
    private static final long LONG_PAUSE = Duration.ofSeconds(2).toNanos();
    private static final long NO_HURRY = Long.MAX_VALUE;

    /** For how long another target or connection must be ahead. After a pause, all answer within this time. */
    private static final long LEAD = Duration.ofMillis(100).toNanos();

    private final EndpointMonitor monitor;
    private final Connection connection;
    private final URI target;
    private final Evidence evidence;
    private final ProbeSettings settings;
    private final boolean callsNeedQuorum; // In v3, a waiting call also causes a quorum probe.
    private final boolean canReplace;
    private final FirstResponse first;
    private final ConnectionProbes probes;
    private final Waiters waiters = new Waiters();
    private final long createdAt;
    private final Condition doubt = new Condition();
    private final Condition otherResponds = new Condition();
    private final Condition otherIsHealthy = new Condition();
    private final Condition death = new Condition();
    private final Condition successorResponds = new Condition();
    private long callBeganAt; // When the last call began to wait.
    private long hurriedAt;
    private long hurry = NO_HURRY; // The shortest step that a recent call has asked for.

    /** Knows since when something has been true without a break. */
    private static final class Condition {
        private boolean isTrue;
        private long since;

        boolean update(boolean holds, Moment now) {
            since = isTrue ? since : now.nanoTime();
            isTrue = holds;
            return holds;
        }

        boolean lasts(long time, Moment now) {
            return isTrue && now.hasPassed(time, since);
        }
    }

    ConnectionCheck(EndpointMonitor monitor, Connection connection, Probes sender, Timer timer) {
        this.monitor = monitor;
        this.connection = connection;
        this.target = connection.target();
        this.evidence = connection.evidence();
        this.settings = sender.settings();
        this.callsNeedQuorum = sender.protocol().livenessNeedsQuorum();
        this.canReplace = sender.options().settings().replacesSilentConnections();
        this.first = sender.options().shared().first();
        this.probes = new ConnectionProbes(
                connection, sender, timer, (probe, result) -> monitor.probed(connection, probe, result));
        this.createdAt = timer.runtime().nanoTime();
        this.callBeganAt = createdAt - USUAL_PAUSE;
    }

    Waiters waiters() {
        return waiters;
    }

    ConnectionProbes probes() {
        return probes;
    }

    /** A call begins to wait for the target, which may have stopped just after its last probe. */
    void callWaits(Duration step, long now) {
        callBeganAt = now;
        if (!step.isZero()) {
            hurry = Math.min(hurry, step.toNanos());
            hurriedAt = now;
        }
    }

    /** Whether the application uses the target, and could use another one. */
    boolean isUsed() {
        return hasCalls() || waiters.has(Waiting.LOGIN, Waiting.STREAM, Waiting.POLL, Waiting.LOCAL_READ);
    }

    private boolean hasCalls() {
        return waiters.has(Waiting.CALL, Waiting.WRITE);
    }

    private boolean hasStreams() {
        return waiters.has(Waiting.STREAM, Waiting.POLL);
    }

    /** Sends the probes that are due, and moves the waiters if the evidence is enough. */
    void look(Moment now) {
        hurry = hasCalls() && now.nanoTime() - hurriedAt < USUAL_PAUSE ? hurry : NO_HURRY;
        List<URI> others = isUsed() ? monitor.othersThan(target) : List.of();
        boolean isUrgent = settings.hasLivenessProbes() && !now.hasPassed(USUAL_PAUSE, callBeganAt);
        boolean isAwaited = hasCalls() || (isUrgent && hasStreams());
        long pause = isUrgent ? Math.max(SHORT_PAUSE, Timer.nanos(settings.livenessAfter())) : USUAL_PAUSE;
        pause = probes.hasAskedSince(callBeganAt) ? pause : step(pause); // One early probe for each call is enough.
        if (!others.isEmpty()) {
            askForQuorum(isAwaited, pause, now);
        }
        if (waiters.has(Waiting.WRITE)) {
            probes.askForTerm(SHORT_PAUSE, now);
        }
        if (settings.hasLivenessProbes()) {
            askForLife(!others.isEmpty(), Math.min(pause, USUAL_PAUSE), now);
        }
        compareWith(others, isAwaited, now);
        replaceIfDead(now);
    }

    /** Returns the time, or less if a call with a short deadline waits. */
    private long step(long time) {
        return Math.min(time, hurry);
    }

    private void askForQuorum(boolean isAwaited, long pause, Moment now) {
        probes.dropLateToken(now);
        boolean needsQuorum = callsNeedQuorum && (isAwaited || waiters.has(Waiting.LOGIN));
        if (needsQuorum && now.hasPassed(step(SHORT_PAUSE), evidence.servedAt())) {
            probes.ask(Probe.QUORUM, pause, now);
        }
        long interval = settings.intervalNanos();
        if (settings.hasQuorumProbes()
                && (waiters.has(Waiting.LOCAL_READ) || (hasStreams() && now.hasPassed(interval, createdAt)))) {
            probes.askRegularly(interval, now);
        }
    }

    private void askForLife(boolean hasOthers, long pause, Moment now) {
        boolean mayGoAnywhere = hasCalls() || waiters.has(Waiting.LOGIN, Waiting.STREAM);
        boolean isWanted = (hasOthers && (mayGoAnywhere || waiters.has(Waiting.POLL)))
                || (canReplace && (mayGoAnywhere || waiters.has(Waiting.OTHER)));
        if (isWanted) {
            probes.askIfQuiet(pause, now);
        }
        // Other responses do not show whether the member is busy, and so whether a login is slow or lost (F11.7).
        if (isWanted && waiters.has(Waiting.LOGIN) && !probes.hasAskedSince(now.nanoTime() - LONG_PAUSE)) {
            probes.ask(Probe.LIVENESS, USUAL_PAUSE, now);
        }
        // A late quorum probe may only wait for an election. There is no haste to find out if nothing else waits.
        long late = evidence.probeTime(Probe.LIVENESS) * (isWanted ? 1 : 3);
        if ((isWanted || probes.last(Probe.QUORUM).isOpen()) && evidence.isSilentFor(late, now)) {
            probes.ask(Probe.LIVENESS, pauseInDoubt(now), now);
        }
    }

    /** Grows with the trouble, so that an election is noticed soon, and a long outage costs little. */
    private long pauseInDoubt(Moment now) {
        long length = doubt.isTrue ? now.nanoTime() - doubt.since : 0;
        return Math.max(SHORT_PAUSE, Math.min(LONG_PAUSE, length / 8));
    }

    /** Asks the other targets while this one is late, and leaves it if they do better. */
    private void compareWith(List<URI> others, boolean isAwaited, Moment now) {
        // Without a waiting call there is time: a member that is cut off says so after a second.
        long quorumTime = evidence.probeTime(Probe.QUORUM) * (isAwaited ? 1 : 2);
        boolean isSilent =
                settings.hasLivenessProbes() && evidence.isSilentFor(step(evidence.probeTime(Probe.LIVENESS)), now);
        boolean lacksQuorum = evidence.lacksQuorumFor(step(quorumTime), now);
        boolean isInDoubt = doubt.update(!others.isEmpty() && (isSilent || lacksQuorum), now);
        boolean isStopped = isInDoubt && evidence.isStopped(now);
        boolean isCutOff = isInDoubt && evidence.lacksQuorumFor(Evidence.STOPPED * quorumTime, now);
        Optional<URI> healthy = askOthers(isInDoubt ? others : List.of(), isSilent, lacksQuorum, now);

        if (hurry != NO_HURRY && isMuchSlowerThan(others, now)) {
            waiters.tell(Finding.SLOWER);
        }
        boolean hasBetter = (isStopped || isCutOff) && otherIsHealthy.lasts(LEAD, now);
        if (hasBetter || (isStopped && otherResponds.lasts(LEAD, now))) {
            if (connection.isCurrent()) {
                Duration waited = Duration.ofNanos(now.nanoTime() - doubt.since + quorumTime);
                monitor.suspect(target, evidence, isSilent ? Probe.LIVENESS : Probe.QUORUM, waited);
                healthy.filter(other -> hasBetter).ifPresent(monitor::pin);
            }
            waiters.tell(hasBetter ? Finding.OTHER_IS_HEALTHY : Finding.OTHER_RESPONDS);
        }
    }

    /** Whether a probe has waited twice as long as another target has needed. Less can be chance on a slow network. */
    private boolean isMuchSlowerThan(List<URI> others, Moment now) {
        if (!otherResponds.lasts(step(LEAD), now) && !otherIsHealthy.lasts(step(LEAD), now)) {
            return false;
        }
        long time = 2 * monitor.quickestResponse(others, doubt.since).orElse(0);
        return evidence.isSilentFor(time, now) || evidence.lacksQuorumFor(time, now);
    }

    /** Probes the other targets, and notes their recent answers. Returns the first one that is healthy. */
    private Optional<URI> askOthers(List<URI> others, boolean isSilent, boolean lacksQuorum, Moment now) {
        // A stream moves only to a member with a quorum, which v2's liveness probe does not show.
        boolean needsQuorum =
                callsNeedQuorum || lacksQuorum || (hasStreams() && otherResponds.isTrue && evidence.isStopped(now));
        Probe probe = needsQuorum ? Probe.QUORUM : Probe.LIVENESS;
        if (monitor.askAll(others, probe, doubt.since, pauseInDoubt(now), now) && lacksQuorum) {
            probes.ask(Probe.QUORUM, 0, now); // At the end of an election, it then recovers together with the others.
        }
        if (hasCalls() && evidence.isStopped(now) && !otherResponds.isTrue) {
            // If this member is the leader, the others answer a quorum probe only after the election.
            monitor.askAll(others, Probe.LIVENESS, doubt.since, pauseInDoubt(now), now);
        }
        long recently = doubt.since + Math.max(0, now.nanoTime() - doubt.since - LONG_PAUSE - LEAD);
        Optional<URI> healthy = monitor.firstHealthy(others, recently);
        otherResponds.update(
                isSilent && monitor.quickestResponse(others, recently).isPresent(), now);
        otherIsHealthy.update(healthy.isPresent(), now);
        return healthy;
    }

    /** Lets later requests take a new connection. Those that wait stay until the new one has responded. */
    private void replaceIfDead(Moment now) {
        boolean isDead = death.update(canReplace && evidence.isDead(!first.isReceived(), now), now);
        if (isDead && connection.isCurrent()) {
            monitor.replace(connection);
        }
        List<URI> successor = isDead && !waiters.isEmpty() ? List.of(target) : List.of();
        if (!successorResponds.update(
                monitor.quickestResponse(successor, death.since).isPresent(), now)) {
            monitor.askAll(successor, Probe.LIVENESS, death.since, USUAL_PAUSE, now);
        }
        if (successorResponds.lasts(LEAD, now)) {
            waiters.tell(Finding.DEAD_CONNECTION);
        }
    }
}
