package dev.pinwheel.etcd.internal.health;

import dev.pinwheel.etcd.internal.engine.ClusterIdentity;
import dev.pinwheel.etcd.internal.engine.ClusterIdentity.Known;
import dev.pinwheel.etcd.internal.engine.Environment;
import dev.pinwheel.etcd.internal.engine.Health;
import dev.pinwheel.etcd.internal.failover.RingHolder;
import dev.pinwheel.etcd.internal.failover.Targets;
import dev.pinwheel.etcd.internal.protocol.Origin;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Tracks an engine's <i>foreign</i> targets: those that reported a cluster ID different from the client's (C10). Calls
 * skip a foreign target until {@link ClusterProbes} finds that it has rejoined the client's cluster. Thread-safe.
 */
final class ForeignMembers implements Health.Membership {
    private final Environment environment;
    private final RingHolder ringHolder;
    private final Probes probes;
    private final ClusterIdentity identity;
    private final Map<URI, Mark> marks = new ConcurrentHashMap<>();
    private final ClusterProbes rounds;
    private volatile Optional<ForeignMembers> sibling = Optional.empty();
    // Matches targets that are the only member of their cluster, for as long as the latest FirstProbes vote is
    // undecided.
    private volatile Predicate<URI> isUnconfirmedLoneMember = _ -> false;

    /**
     * The foreign cluster ID that a target reported. The mark is valid only while the client's own cluster identity
     * equals {@code known}.
     */
    private record Mark(long cluster, Known known) {}

    ForeignMembers(Environment environment, RingHolder ringHolder, Probes probes, ClusterIdentity identity) {
        this.environment = environment;
        this.ringHolder = ringHolder;
        this.probes = probes;
        this.identity = identity;
        this.rounds = new ClusterProbes(environment, ringHolder, probes, identity, this);
    }

    /** Connects the instances of a client's two engines, the one for calls and the one for streams. */
    void pairWith(ForeignMembers other) {
        sibling = Optional.of(other);
        rounds.confirmWith(other.probes);
        other.rounds.confirmWith(probes);
    }

    @Override
    public Optional<String> check(URI target, Origin origin) {
        Known known = identity.known();
        // Ignore the cluster ID from an endpoint that has been removed from the client. It must neither become the
        // client's cluster ID nor cause the response to be treated as a failure.
        boolean isExempt = origin.cluster() != known.id() && (origin.cluster() == 0 || !isChecked(target));
        if (isExempt) {
            return Optional.empty();
        }
        if (identity.accepts(origin, known)) {
            if (origin.cluster() != 0 && identity.addWitness(target, ringHolder.current()) && isChecked(target)) {
                rounds.probeIfUnconfirmed();
            }
            return Optional.empty();
        }
        Mark mark = new Mark(origin.cluster(), identity.known());
        if (mark.known().id() == 0 || mark.known().id() == mark.cluster()) {
            return check(target, origin); // The client's cluster ID has just changed, so compare again.
        }
        if (!mark.equals(marks.put(target, mark))) {
            report(target, describe(mark));
            rounds.probeNow();
        }
        return Optional.of(describe(mark));
    }

    @Override
    public Optional<String> exclusionReason(URI target) {
        if (isUnconfirmedLoneMember.test(target)) {
            return Optional.of("is the only member of its cluster, and the other endpoints have not responded yet");
        }
        return marks.isEmpty() ? Optional.empty() : markOf(target).map(ForeignMembers::describe);
    }

    @Override
    public void reconnectForeign() {
        marks.keySet().forEach(rounds::reconnect);
        sibling.ifPresent(ForeignMembers::reconnectForeign);
    }

    @Override
    public CompletableFuture<Boolean> askTargets() {
        List<URI> targets = ringHolder.current().fromPin();
        FirstProbes vote = new FirstProbes(environment.timer(), probes, identity, this, targets);
        isUnconfirmedLoneMember = vote::isUnconfirmedLoneMember;
        return vote.send(environment.pauses());
    }

    private Optional<Mark> markOf(URI target) {
        return Optional.ofNullable(marks.get(target))
                .filter(mark -> mark.known().equals(identity.known()));
    }

    @Override
    public boolean isChecked(URI target) {
        return probes.checksIdentity()
                && Targets.endpointsOf(ringHolder.current().all()).contains(Targets.endpointOf(target));
    }

    private static String describe(Mark mark) {
        return "belongs to cluster " + Long.toHexString(mark.cluster()) + ", but this client uses cluster "
                + Long.toHexString(mark.known().id()) + ". If you meant to switch clusters, call setEndpoints";
    }

    private void report(URI target, String why) {
        environment.events().foreignMember(target, why);
        // Also move the stream engine off this target. It might not detect the wrong cluster on its own, because the
        // target could reject its login, and an error carries no cluster ID.
        sibling.ifPresent(other -> other.ringHolder.moveOnFrom(target));
        if (ringHolder.current().endpointCount() > 1
                && ringHolder.suspect(target).isPresent()) {
            environment.events().suspected(target, "a response", Duration.ZERO, why);
        }
    }

    /** Returns the foreign cluster ID that the target reported, or empty if the target is not foreign. */
    Optional<Long> idOf(URI target) {
        return markOf(target).map(Mark::cluster);
    }

    /** Stops treating a target as a member of another cluster, so that it gets calls again. */
    void forget(URI target) {
        marks.remove(target);
    }

    /** Drops outdated marks, and returns whether any of the targets still counts as a member of another cluster. */
    boolean hasAnyOf(List<URI> targets) {
        Known known = identity.known();
        marks.keySet().retainAll(targets);
        marks.values().removeIf(mark -> !mark.known().equals(known));
        return !marks.isEmpty();
    }
}
