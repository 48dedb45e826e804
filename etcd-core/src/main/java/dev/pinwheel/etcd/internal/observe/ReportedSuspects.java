package dev.pinwheel.etcd.internal.observe;

import dev.pinwheel.etcd.internal.failover.Targets;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Remembers the reported suspects, so that a change is only reported once even if several engines detect it. An
 * endpoint is suspect while all its targets are. Thread-safe.
 */
final class ReportedSuspects {
    private final ClientRuntime runtime;
    private final Supplier<List<URI>> allTargets;
    private final Map<URI, Suspicion> targets = new ConcurrentHashMap<>();
    private final Map<URI, Suspicion> endpoints = new ConcurrentHashMap<>();

    /** When a suspect was reported, and at which log level. Its recovery is logged at the same level. */
    record Suspicion(long since, Level level) {}

    ReportedSuspects(Supplier<List<URI>> allTargets, ClientRuntime runtime) {
        this.runtime = runtime;
        this.allTargets = allTargets;
    }

    /** Returns a suspicion that begins now. */
    Suspicion begin(Level level) {
        return new Suspicion(runtime.nanoTime(), level);
    }

    Duration lengthOf(Suspicion suspicion) {
        return Duration.ofNanos(runtime.nanoTime() - suspicion.since());
    }

    /** Records a suspect target. Returns false if it was already recorded. */
    boolean addTarget(URI target, Suspicion suspicion) {
        return targets.putIfAbsent(target, suspicion) == null;
    }

    /** Records the endpoint as suspect if all its targets are. Returns whether it was newly recorded. */
    boolean addEndpoint(URI endpoint, Suspicion suspicion) {
        return !hasTrustedTarget(endpoint) && endpoints.putIfAbsent(endpoint, suspicion) == null;
    }

    Optional<Suspicion> removeTarget(URI target) {
        return Optional.ofNullable(targets.remove(target));
    }

    Optional<Suspicion> removeEndpoint(URI endpoint) {
        return Optional.ofNullable(endpoints.remove(endpoint));
    }

    /** Forgets the targets that the client no longer has. Returns the suspect endpoints that have a new address. */
    List<URI> targetsChanged() {
        List<URI> now = allTargets.get();
        targets.keySet().retainAll(now);
        endpoints.keySet().retainAll(Targets.endpointsOf(now));
        return endpoints.keySet().stream().filter(this::hasTrustedTarget).toList();
    }

    private boolean hasTrustedTarget(URI endpoint) {
        return allTargets.get().stream()
                .anyMatch(one -> Targets.endpointOf(one).equals(endpoint) && !targets.containsKey(one));
    }
}
