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
 * The targets at which one engine has met another cluster than the client's (C10). They get no calls, until
 * {@link ClusterProbes} finds that they have returned. Thread-safe.
 */
final class ForeignMembers implements Health.Membership {
    private final Environment environment;
    private final RingHolder ringHolder;
    private final Probes probes;
    private final ClusterIdentity identity;
    private final Map<URI, Mark> marks = new ConcurrentHashMap<>();
    private final ClusterProbes rounds;
    private volatile Optional<ForeignMembers> sibling = Optional.empty();
    private volatile Predicate<URI> isInDoubt = target -> false; // In the latest vote.

    /** A foreign id, which counts only while the client's identity is the same. */
    private record Mark(long cluster, Known known) {}

    ForeignMembers(Environment environment, RingHolder ringHolder, Probes probes, ClusterIdentity identity) {
        this.environment = environment;
        this.ringHolder = ringHolder;
        this.probes = probes;
        this.identity = identity;
        this.rounds = new ClusterProbes(environment, ringHolder, probes, identity, this);
    }

    /** Connects the checks of a client's two engines. */
    void pairWith(ForeignMembers other) {
        sibling = Optional.of(other);
        rounds.confirmWith(other.probes);
        other.rounds.confirmWith(probes);
    }

    @Override
    public Optional<String> check(URI target, Origin origin) {
        Known known = identity.known();
        // An endpoint that the client has left must not name its cluster. Nor is it a failure if it names another.
        boolean isExempt = origin.cluster() != known.id() && (origin.cluster() == 0 || !isChecked(target));
        if (isExempt) {
            return Optional.empty();
        }
        if (identity.accepts(origin)) {
            if (origin.cluster() != 0 && identity.addWitness(target, ringHolder.current()) && isChecked(target)) {
                rounds.probeIfUnconfirmed();
            }
            return Optional.empty();
        }
        Mark mark = new Mark(origin.cluster(), identity.known());
        if (mark.known().id() == 0 || mark.known().id() == mark.cluster()) {
            return check(target, origin); // The identity has just changed.
        }
        if (!mark.equals(marks.put(target, mark))) {
            report(target, describe(mark));
            rounds.probeNow();
        }
        return Optional.of(describe(mark));
    }

    @Override
    public Optional<String> exclusionReason(URI target) {
        if (isInDoubt.test(target)) {
            return Optional.of("is the only member of its cluster, and the other endpoints have not answered yet");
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
        isInDoubt = vote::isInDoubt;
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
        return "belongs to the cluster " + Long.toHexString(mark.cluster()) + ", and this client to "
                + Long.toHexString(mark.known().id());
    }

    private void report(URI target, String why) {
        environment.events().foreignMember(target, why);
        // Streams leave the target, too. It could refuse their login, and a refusal does not name its cluster.
        sibling.ifPresent(other -> other.ringHolder.moveOnFrom(target));
        if (ringHolder.current().endpointCount() > 1
                && ringHolder.suspect(target).isPresent()) {
            environment.events().suspected(target, "a response", Duration.ZERO, why);
        }
    }

    /** Returns the foreign id of a target; empty if it has none. */
    Optional<Long> idOf(URI target) {
        return markOf(target).map(Mark::cluster);
    }

    /** Lets a target get calls again. */
    void forget(URI target) {
        marks.remove(target);
    }

    /** Forgets what is out of date, and returns whether one of the targets is foreign. */
    boolean hasAnyOf(List<URI> targets) {
        Known known = identity.known();
        marks.keySet().retainAll(targets);
        marks.values().removeIf(mark -> !mark.known().equals(known));
        return !marks.isEmpty();
    }
}
