package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.engine.ClusterIdentity.Known;
import dev.pinwheel.etcd.internal.failover.Targets;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The targets at which one engine has met another cluster than the client's (C10). They get no calls, until
 * {@link ClusterProbes} finds that they have returned. Thread-safe.
 */
final class ForeignMembers {
    private final Engine engine;
    private final Map<URI, Mark> marks = new ConcurrentHashMap<>();
    private final ClusterProbes probes;

    /** A foreign id, which counts only while the client's identity is the same. */
    private record Mark(long cluster, Known known) {}

    ForeignMembers(Engine engine) {
        this.engine = engine;
        this.probes = new ClusterProbes(engine, this);
    }

    /** Returns why a response must not be used; empty if it may. */
    Optional<String> check(URI target, Origin origin) {
        Known known = identity().known();
        // An endpoint that the client has left must not name its cluster. Nor is it a failure if it names another.
        boolean isExempt = origin.cluster() != known.id() && (origin.cluster() == 0 || !isChecked(target));
        if (isExempt || identity().accepts(origin)) {
            return Optional.empty();
        }
        Mark mark = new Mark(origin.cluster(), identity().known());
        if (mark.known().id() == 0 || mark.known().id() == mark.cluster()) {
            return check(target, origin); // The identity has just changed.
        }
        if (!mark.equals(marks.put(target, mark))) {
            report(target, describe(mark));
            probes.hurry();
        }
        return Optional.of(describe(mark));
    }

    /** Returns why a target gets no calls; empty if it does. */
    Optional<String> objection(URI target) {
        return marks.isEmpty() ? Optional.empty() : markOf(target).map(ForeignMembers::describe);
    }

    private ClusterIdentity identity() {
        return engine.shared().identity();
    }

    private Optional<Mark> markOf(URI target) {
        return Optional.ofNullable(marks.get(target))
                .filter(mark -> mark.known().equals(identity().known()));
    }

    /** Whether the target has to belong to the client's cluster. */
    boolean isChecked(URI target) {
        return engine.identityProbe().isPresent()
                && Targets.endpointsOf(engine.rings().current().all()).contains(Targets.endpointOf(target));
    }

    private static String describe(Mark mark) {
        return "belongs to the cluster " + Long.toHexString(mark.cluster()) + ", and this client to "
                + Long.toHexString(mark.known().id());
    }

    private void report(URI target, String why) {
        engine.events().foreignMember(target, why);
        if (engine.rings().current().endpointCount() > 1
                && engine.rings().suspect(target).isPresent()) {
            engine.events().suspected(target, "a response", Duration.ZERO, why);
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
        Known known = identity().known();
        marks.keySet().retainAll(targets);
        marks.values().removeIf(mark -> !mark.known().equals(known));
        return !marks.isEmpty();
    }
}
