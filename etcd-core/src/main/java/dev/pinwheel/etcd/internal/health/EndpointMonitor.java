package dev.pinwheel.etcd.internal.health;

import dev.pinwheel.etcd.internal.engine.Connection;
import dev.pinwheel.etcd.internal.engine.Environment;
import dev.pinwheel.etcd.internal.engine.Health;
import dev.pinwheel.etcd.internal.engine.Health.Finding;
import dev.pinwheel.etcd.internal.engine.Health.Use;
import dev.pinwheel.etcd.internal.engine.Health.Waiting;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.failover.EndpointRing;
import dev.pinwheel.etcd.internal.failover.Evidence;
import dev.pinwheel.etcd.internal.failover.Moment;
import dev.pinwheel.etcd.internal.failover.Probe;
import dev.pinwheel.etcd.internal.failover.Rings;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs a {@link ConnectionCheck} for each connection of an engine that something waits for, and changes the ring as
 * they decide (F13, F19). An idle client has none. Thread-safe; the checks run on the timer's thread.
 */
final class EndpointMonitor implements Health.Monitor {
    private static final Duration MAX_TIME_BETWEEN_LOOKS = Duration.ofSeconds(1);

    /** How long a check outlives its last probe, so that the results and the pauses still count. */
    private static final Duration KEPT_FOR = Duration.ofSeconds(3);

    /** How long a read without a quorum counts as a use: enough for one probe and its consequences. */
    private static final Duration AFTER_LOCAL_READ = Duration.ofMillis(1500);

    private final Environment environment;
    private final Timer timer;
    private final Rings rings;
    private final Probes probes;
    private final Map<Connection, ConnectionCheck> checks = new LinkedHashMap<>(); // Guarded by itself.
    private final AtomicBoolean isLookDue = new AtomicBoolean();
    private volatile Optional<EndpointMonitor> sibling = Optional.empty();
    private volatile long suspectsDueAt;

    // Only the timer's thread uses the fields below.
    private final Set<URI> cutOff = new HashSet<>(); // The suspects that respond, but lack a quorum.
    private Timer.Task nextLook = Timer.Task.NEVER;
    private Optional<Long> nextLookAt = Optional.empty();

    /** Creates a monitor that has not sent any probe. */
    EndpointMonitor(Environment environment, Rings rings, Probes probes) {
        this.environment = environment;
        this.timer = environment.timer();
        this.rings = rings;
        this.probes = probes;
        this.suspectsDueAt = environment.nanoTime();
    }

    /** Connects the monitors of a client's two engines. */
    void pairWith(EndpointMonitor other) {
        sibling = Optional.of(other);
        other.sibling = Optional.of(this);
    }

    @Override
    public Use waits(Connection connection, Waiting what, Duration step, Consumer<Finding> then) {
        if (probes.settings().isOff()) {
            return Use.ENDED;
        }
        Use use;
        synchronized (checks) {
            ConnectionCheck check = checkOf(connection);
            if (what.isRequest()) {
                check.callWaits(step, environment.nanoTime());
            }
            use = check.waiters().add(what, then);
        }
        if (what.isRequest() && what != Waiting.OTHER) {
            sibling.ifPresent(other -> other.callWaitsFor(connection.target()));
        }
        lookSoon();
        return use;
    }

    /** The target may have stopped for the streams of this engine, too. */
    private void callWaitsFor(URI target) {
        all().forEach((connection, check) -> {
            if (connection.target().equals(target)) {
                check.callWaits(Duration.ZERO, environment.nanoTime());
                lookSoon();
            }
        });
    }

    @Override
    public void unanswered(Connection connection) {
        long endedAt = environment.nanoTime();
        if (probes.options().settings().replacesSilentConnections()) {
            timer.after(probes.settings().livenessAfter(), () -> {
                if (connection.isCurrent() && connection.evidence().heardAt() - endedAt < 0) {
                    checkOf(connection).probes().ask(Probe.LIVENESS, KEPT_FOR.toNanos(), moment());
                    lookSoon();
                }
            });
        }
    }

    @Override
    public void answered(Connection connection, CallKind kind, long now) {
        long interval = probes.settings().intervalNanos();
        if (kind == CallKind.LOCAL_READ && connection.evidence().readLocally(now, interval)) {
            Use use = waits(connection, Waiting.LOCAL_READ, Duration.ZERO, finding -> {});
            timer.after(AFTER_LOCAL_READ, use::end);
        }
        if (!rings.current().suspects().isEmpty()
                && now - suspectsDueAt >= 0
                && !probes.settings().isOff()) {
            suspectsDueAt = now + interval / 4;
            timer.after(Duration.ZERO, () -> askSuspects(moment()));
            lookSoon();
        }
    }

    private void lookSoon() {
        if (isLookDue.compareAndSet(false, true)) {
            timer.after(Duration.ZERO, this::look);
        }
    }

    private void look() {
        isLookDue.set(false);
        nextLook.cancel();
        Moment now = moment();
        boolean isLate =
                nextLookAt.filter(due -> Evidence.isPause(now.nanoTime() - due)).isPresent();
        Map<Connection, ConnectionCheck> all = all();
        if (isLate) {
            all.keySet().forEach(connection -> connection.evidence().stoodStill(now.nanoTime()));
        }
        all.values().forEach(check -> Futures.guard(() -> check.look(now), Futures::log));
        if (all.values().stream().anyMatch(ConnectionCheck::isUsed)) {
            askSuspects(now);
        }
        all.forEach((connection, check) -> retireIfIdle(connection, check, now));
        nextLookAt = all().isEmpty()
                ? Optional.empty()
                : Optional.of(now.nanoTime() + now.untilNext().toNanos());
        nextLookAt.ifPresent(due -> nextLook = timer.after(Duration.ofNanos(due - environment.nanoTime()), this::look));
    }

    private void retireIfIdle(Connection connection, ConnectionCheck check, Moment now) {
        synchronized (checks) {
            if (check.waiters().isEmpty()
                    && !check.probes().isAnyOpen()
                    && Stream.of(Probe.values())
                            .allMatch(probe -> check.probes().last(probe).isFree(KEPT_FOR.toNanos(), now))) {
                if (connection.isCurrent()) { // An old one shares its usual times with one that may be in use.
                    connection.evidence().forgetProbes();
                }
                checks.remove(connection);
            }
        }
    }

    private void askSuspects(Moment now) {
        EndpointRing ring = rings.current();
        cutOff.retainAll(ring.suspects());
        for (URI target : ring.endpoints()) {
            if (ring.suspects().contains(target) && ring.endpointCount() > 1) {
                probesOf(target).ask(probeForRecovery(target), probes.settings().intervalNanos(), now);
            }
        }
    }

    private Probe probeForRecovery(URI suspect) {
        return cutOff.contains(suspect) || probes.protocol().livenessNeedsQuorum() ? Probe.QUORUM : Probe.LIVENESS;
    }

    /** Trusts a suspect again that has passed its probe. The pin stays. */
    void probed(Connection connection, Probe probe, Probe.Result result) {
        URI target = connection.target();
        if (result == Probe.Result.HEALTHY
                && probe == probeForRecovery(target)
                && connection.isCurrent()
                && rings.trust(target).isPresent()) {
            environment.events().recovered(target, nameOf(probe));
        }
        lookSoon();
    }

    /** Returns the other targets, in the order in which calls try them. */
    List<URI> othersThan(URI target) {
        return rings.current().inOrder().filter(other -> !other.equals(target)).toList();
    }

    /** Probes targets: at once if that has not happened since the given time. Returns whether any probe was sent. */
    boolean askAll(List<URI> targets, Probe probe, long since, long pause, Moment now) {
        boolean isAnySent = false;
        for (URI target : targets) {
            ConnectionProbes other = probesOf(target);
            boolean isNew =
                    other.last(probe).sentAt() - since < 0 && !other.last(probe).hasRespondedSince(since);
            isAnySent |= other.ask(probe, isNew ? 0 : pause, now);
        }
        return isAnySent;
    }

    /** Returns the time of the quickest probe to which one of the targets has responded since the given time. */
    OptionalLong quickestResponse(List<URI> targets, long since) {
        return targets.stream()
                .map(this::probesOf)
                .flatMap(other -> Stream.of(Probe.values()).map(other::last))
                .filter(last -> last.hasRespondedSince(since))
                .mapToLong(LastProbe::took)
                .min();
    }

    Optional<URI> firstHealthy(List<URI> targets, long since) {
        return targets.stream()
                .filter(target -> {
                    LastProbe last = probesOf(target).last(Probe.QUORUM);
                    return last.result() == Probe.Result.HEALTHY && last.hasRespondedSince(since);
                })
                .findFirst();
    }

    void suspect(URI target, Evidence evidence, Probe failed, Duration waited) {
        if (rings.suspect(target).isEmpty()) {
            return;
        }
        String call = nameOf(failed);
        if (failed == Probe.QUORUM) {
            cutOff.add(target);
        }
        long limit =
                Duration.ofNanos(Evidence.STOPPED * evidence.probeTime(failed)).toMillis();
        String reason = failed == Probe.LIVENESS
                ? "did not answer " + call + " within " + limit + " ms"
                : "is cut off from the cluster: " + call + " did not say that it is well";
        environment.events().suspected(target, call, waited, reason);
    }

    void pin(URI healthy) {
        rings.pin(healthy)
                .ifPresent(change ->
                        change.recovered().forEach(one -> environment.events().recovered(one, nameOf(Probe.QUORUM))));
    }

    void replace(Connection dead) {
        probes.options().connections().replace(dead);
        lookSoon(); // Waiters on older connections need a probe of the new one.
    }

    /** Returns the probes of the connection that takes the requests for a target. */
    ConnectionProbes probesOf(URI target) {
        return checkOf(probes.options().connections().to(target)).probes();
    }

    private ConnectionCheck checkOf(Connection connection) {
        synchronized (checks) {
            return checks.computeIfAbsent(connection, absent -> {
                lookSoon();
                return new ConnectionCheck(this, connection, probes, timer);
            });
        }
    }

    private Map<Connection, ConnectionCheck> all() {
        synchronized (checks) {
            return new LinkedHashMap<>(checks);
        }
    }

    private Moment moment() {
        return new Moment(environment.nanoTime(), MAX_TIME_BETWEEN_LOOKS);
    }

    private String nameOf(Probe probe) {
        return probes.protocol().probe(probe).toString();
    }
}
