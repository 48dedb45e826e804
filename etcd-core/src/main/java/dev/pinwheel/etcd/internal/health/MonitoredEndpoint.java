package dev.pinwheel.etcd.internal.health;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.internal.engine.Environment;
import dev.pinwheel.etcd.internal.engine.Health;
import dev.pinwheel.etcd.internal.failover.EndpointState;
import dev.pinwheel.etcd.internal.failover.EndpointState.Action;
import dev.pinwheel.etcd.internal.failover.EndpointState.Step;
import dev.pinwheel.etcd.internal.failover.EndpointState.Use;
import dev.pinwheel.etcd.internal.failover.Probe;
import dev.pinwheel.etcd.internal.failover.Rings;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.OrderedSet;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Carries out what the {@link EndpointState} of one endpoint decides: sends its probes, one at a time, and moves calls
 * and streams away from it. Thread-safe.
 */
final class MonitoredEndpoint {

    private final URI endpoint;
    private final Environment environment;
    private final Rings rings;
    private final Probes probes;
    private final Runnable probeSuspects; // All that are due.
    private final AtomicReference<EndpointState> state;
    private final Set<Registration> waitingCalls = new OrderedSet<>();
    private final Set<Registration> openStreams = new OrderedSet<>();

    /** Whether a part of any response has arrived since the last probe began. */
    private volatile boolean hasResponded;

    /** When the first of the probes began that the endpoint has not answered. */
    private volatile long unansweredSince;

    /** The other endpoint that was first to respond while this one did not. */
    private volatile CompletableFuture<Optional<URI>> responding = CompletableFuture.completedFuture(Optional.empty());

    MonitoredEndpoint(URI endpoint, Environment environment, Rings rings, Probes probes, Runnable probeSuspects) {
        this.endpoint = endpoint;
        this.environment = environment;
        this.rings = rings;
        this.probes = probes;
        this.probeSuspects = probeSuspects;
        this.state = new AtomicReference<>(
                EndpointState.first(probes.settings(), environment.random(), environment.nanoTime()));
    }

    /** A call or stream that uses the endpoint. Not a record, because two of them are never equal. */
    private static final class Registration implements Health.Use {
        private final Set<Registration> all;
        private final Runnable whenSuspect;

        private Registration(Set<Registration> all, Runnable whenSuspect) {
            this.all = all;
            this.whenSuspect = whenSuspect;
            all.add(this);
        }

        @Override
        public void end() {
            all.remove(this);
        }
    }

    Health.Use callWaits(Runnable whenSuspect) {
        Registration use = new Registration(waitingCalls, whenSuspect);
        probeSooner();
        return use;
    }

    /** Shortens the pause after the last probe, because a call waits. */
    void probeSooner() {
        step(now -> now.callWaits(uses(), environment.nanoTime()));
    }

    Health.Use streamOpened(Runnable whenSuspect) {
        Registration use = new Registration(openStreams, whenSuspect);
        step(EndpointState::streamOpened);
        return use;
    }

    /** A part of a response has arrived. */
    void responded() {
        if (!hasResponded) { // A read costs less than a write when many threads do it.
            hasResponded = true;
        }
    }

    /** Whether a plain read is a reason to probe now. Cheap, because every such read asks. */
    boolean isQuorumProbeDue() {
        return state().isQuorumDue(environment.nanoTime());
    }

    void answeredPlainRead() {
        step(now -> now.used(uses(Use.PLAIN_READ), environment.nanoTime()));
    }

    void probeIfUsed() {
        step(now -> now.used(uses(), environment.nanoTime()));
    }

    /** Probes a suspect again, if that is due. */
    void probeAsSuspect() {
        step(now -> now.used(uses(Use.SUSPECT), environment.nanoTime()));
    }

    /** Whether a call or stream uses the endpoint, or it is suspect. */
    boolean isInUse() {
        return !waitingCalls.isEmpty()
                || !openStreams.isEmpty()
                || state().suspectedBy().isPresent();
    }

    /** Adopts the state of the ring, which calls change, too. */
    void followRing() {
        if (state().phase() != EndpointState.Phase.PROBING) { // Otherwise, the end of the probe does it.
            adoptRing();
        }
    }

    private void adoptRing() {
        if (isSuspectInRing()) {
            update(now -> now.suspected(Probe.LIVENESS));
        } else {
            trusted(Probe.LIVENESS);
        }
    }

    private boolean isSuspectInRing() {
        return rings.current().suspects().contains(endpoint);
    }

    private EndpointState state() {
        return requireNonNull(state.get());
    }

    private Set<Use> uses(Use... passing) {
        Set<Use> uses = EnumSet.noneOf(Use.class);
        if (rings.current().all().equals(List.of(endpoint))) {
            return uses; // Without another endpoint, a probe is of no use.
        }
        uses.addAll(Set.of(passing));
        if (!waitingCalls.isEmpty()) {
            uses.add(Use.WAITING_CALLS);
        }
        if (!openStreams.isEmpty()) {
            boolean needsOneProbe = probes.protocol().livenessNeedsQuorum()
                    && !probes.settings().livenessAfter().isZero();
            uses.add(needsOneProbe ? Use.WAITING_CALLS : Use.OPEN_STREAMS); // Calls that wait need no other probe.
        }
        return uses;
    }

    private void step(Function<EndpointState, Step> transition) {
        EndpointState before;
        Step step;
        do {
            before = state();
            step = transition.apply(before);
        } while (!state.compareAndSet(before, step.next()));
        carryOut(step.action());
    }

    private EndpointState update(UnaryOperator<EndpointState> change) {
        return requireNonNull(state.getAndUpdate(change));
    }

    private void carryOut(Action action) {
        if (action instanceof Action.Send send) {
            send(send.probe());
        } else if (action instanceof Action.Wait wait) {
            environment.timer().after(wait.time(), () -> woken(wait.probes()));
        } else if (action instanceof Action.Trust trust) {
            trust(trust.answered());
            settle();
        } else if (action instanceof Action.LeaveIfOthersRespond) {
            leaveIfOthersRespond();
        } else if (action instanceof Action.LeaveStopped) {
            leaveStopped(others());
        } else if (action instanceof Action.LeaveIsolated) {
            leaveForHealthy(others(), Probe.QUORUM);
        } else if (action instanceof Action.Settle) {
            settle();
        }
    }

    private void woken(long probesBefore) {
        step(now -> now.woken(probesBefore, uses(), environment.nanoTime()));
        if (isInUse()) {
            probeSuspects.run();
        }
    }

    private void send(Probe probe) {
        hasResponded = false;
        if (state().unanswered() == 0) {
            unansweredSince = environment.nanoTime();
        } else if (state().suspectedBy().isEmpty()) {
            responding = probes.findResponding(others(rings.current().all()));
        }
        probes.send(endpoint, probe, result -> {
            adoptRing(); // A suspect may have answered a call since it was probed; then one failed probe is not enough.
            Probe.Result inContext = result == Probe.Result.SILENT && hasResponded ? Probe.Result.LATE : result;
            step(now -> now.probed(probe, inContext, environment.nanoTime()));
        });
    }

    private void leaveIfOthersRespond() {
        Futures.whenDone(
                responding,
                (other, never) -> {
                    if (other.isPresent() && !hasResponded) {
                        Comparator<URI> firstToRespond = Comparator.comparing(one -> !one.equals(other.get()));
                        leaveStopped(others().stream().sorted(firstToRespond).toList());
                    } else {
                        settle();
                    }
                },
                this::settleAfter);
    }

    private void settleAfter(Throwable thrown) {
        Futures.log(thrown);
        settle();
    }

    /** Returns the other endpoints, in the order in which calls try them. */
    private List<URI> others() {
        return others(rings.current().fromPin());
    }

    private List<URI> others(List<URI> endpoints) {
        return endpoints.stream().filter(other -> !other.equals(endpoint)).toList();
    }

    private void leaveStopped(List<URI> others) {
        suspect(Probe.LIVENESS);
        waitingCalls.forEach(use -> use.whenSuspect.run());
        if (openStreams.isEmpty()) {
            settle();
        } else {
            leaveForHealthy(others, Probe.LIVENESS);
        }
    }

    /**
     * Moves calls and streams to a healthy endpoint. They stay if there is none, such as during an election, or if the
     * endpoint seemed to have stopped but has responded in the meantime.
     */
    private void leaveForHealthy(List<URI> others, Probe failed) {
        probes.findHealthy(others, found -> {
            if (failed == Probe.LIVENESS && hasResponded) {
                trust(failed);
                update(now -> now.responded(environment.nanoTime()));
            } else if (found.isPresent()) {
                suspect(failed);
                String call = probes.protocol().probe(Probe.QUORUM).toString();
                rings.pin(found.get())
                        .ifPresent(change -> change.recovered()
                                .forEach(one -> environment.events().recovered(one, call)));
                waitingCalls.forEach(use -> use.whenSuspect.run());
                openStreams.forEach(use -> use.whenSuspect.run());
            }
            settle();
        });
    }

    private void settle() {
        step(now -> now.settled(uses(), environment.nanoTime()));
    }

    private void suspect(Probe failed) {
        if (rings.suspect(endpoint).isPresent()) {
            String call = probes.protocol().probe(failed).toString();
            Duration waited = Duration.ofNanos(environment.nanoTime() - unansweredSince);
            environment.events().suspected(endpoint, call, waited, describe(failed, call));
        }
        if (isSuspectInRing()) {
            update(now -> now.suspected(failed));
        }
    }

    private static String describe(Probe failed, String call) {
        return switch (failed) {
            case LIVENESS ->
                "did not answer " + call + " within "
                        + Probes.timeout(Probe.LIVENESS).toMillis() + " ms, asked twice";
            case QUORUM -> "is cut off from the cluster: " + call + " did not say that it is well";
        };
    }

    private void trust(Probe answered) {
        rings.trust(endpoint);
        trusted(answered);
    }

    private void trusted(Probe answered) {
        EndpointState before = update(EndpointState::trusted);
        if (before.suspectedBy().isPresent()) {
            environment
                    .events()
                    .recovered(endpoint, probes.protocol().probe(answered).toString());
        }
    }
}
