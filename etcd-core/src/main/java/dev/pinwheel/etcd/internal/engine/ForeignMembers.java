package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.engine.ClusterIdentity.Known;
import dev.pinwheel.etcd.internal.failover.Succession;
import dev.pinwheel.etcd.internal.failover.Targets;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The targets at which one engine has met another cluster than the client's (C10). They get no calls. While there are
 * any, rounds of probes find out whether they have returned, or whether the other cluster has replaced the client's.
 * Thread-safe.
 */
final class ForeignMembers {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final Engine engine;
    private final Map<URI, Mark> marks = new ConcurrentHashMap<>();
    private final AtomicBoolean isProbing = new AtomicBoolean();

    /** A foreign id, which counts only while the client's identity is the same. */
    private record Mark(long cluster, Known known) {}

    ForeignMembers(Engine engine) {
        this.engine = engine;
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
        }
        if (isProbing.compareAndSet(false, true)) {
            engine.timer().after(Duration.ZERO, () -> probe(Succession.NONE));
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

    /** Begins a round. Each new connection lets a balancer choose a member again. */
    private void probe(Succession succession) {
        List<URI> targets = engine.rings().current().all();
        Known known = identity().known();
        marks.entrySet()
                .removeIf(one -> !targets.contains(one.getKey())
                        || !one.getValue().known().equals(known));
        if (marks.isEmpty()) {
            isProbing.set(false);
            if (marks.isEmpty() || !isProbing.compareAndSet(false, true)) {
                return;
            }
        }
        long since = identity().listen();
        Map<URI, Long> shown = new ConcurrentHashMap<>();
        AtomicInteger left = new AtomicInteger(targets.size());
        for (URI target : targets) {
            if (marks.containsKey(target) || succession.rounds() > 0) {
                engine.connections().replace(engine.connections().to(target));
            }
            engine.probes().askOrigin(target, engine.identityProbe().orElseThrow(), PROBE_TIMEOUT, origin -> {
                origin.flatMap(one -> idShownBy(target, one, since)).ifPresent(id -> shown.put(target, id));
                if (left.decrementAndGet() == 0) {
                    Set<Long> seen = new HashSet<>(shown.values());
                    if (identity().hasAnsweredSince(since)) {
                        seen.add(known.id());
                    }
                    goOn(known, succession.after(known.id(), seen, shown.size() < targets.size(), System.nanoTime()));
                }
            });
        }
    }

    /** etcd's proxy answers the probe itself, without an id. Then the id of the last call counts. */
    private Optional<Long> idShownBy(URI target, Origin origin, long since) {
        if (origin.cluster() == 0) {
            Optional<Long> last = markOf(target).map(Mark::cluster);
            if (identity().hasAnsweredSince(since)) {
                marks.remove(target); // Only a call can show whether it has returned.
            }
            return last;
        }
        if (check(target, origin).isEmpty()) {
            marks.remove(target);
        }
        return Optional.of(origin.cluster());
    }

    private void goOn(Known known, Succession now) {
        if (now.isDecided()) {
            identity().follow(known, now.candidate(), "no endpoint shows another one");
        }
        engine.timer().after(now.pause(), () -> probe(known.equals(identity().known()) ? now : Succession.NONE));
    }
}
