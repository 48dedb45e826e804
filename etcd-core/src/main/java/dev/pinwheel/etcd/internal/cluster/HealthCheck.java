package dev.pinwheel.etcd.internal.cluster;

import dev.pinwheel.etcd.EndpointHealth;
import dev.pinwheel.etcd.EndpointHealth.Status;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.health.Probes;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Pauses;
import dev.pinwheel.etcd.spi.ServerText;
import java.net.URI;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Checks whether an endpoint can serve reads and writes. Like {@code etcdctl endpoint health}, it checks for a quorum
 * and then for alarms. Thread-safe.
 *
 * @param calls runs the requests, and has no deadline of its own
 */
record HealthCheck(Calls calls, ClusterProtocol protocol, Probes probes) {

    /** Checks endpoints at the same time. */
    CompletableFuture<List<EndpointHealth>> check(List<URI> endpoints, Optional<Deadline> deadline) {
        Optional<Deadline> until = deadline.map(Deadline::withReserve);
        return prepared(until).thenCompose(_ -> Futures.forAll(endpoints, endpoint -> check(endpoint, until)));
    }

    /** Waits for DNS resolution and the cluster ID, but for at most a quarter of the remaining time. */
    private CompletableFuture<Boolean> prepared(Optional<Deadline> until) {
        CompletableFuture<Boolean> ready = calls.context().prepare();
        Pauses pauses = calls.context().environment().pauses();
        return until.isEmpty() ? ready : pauses.completeAfter(until.get().left().dividedBy(4), ready, true);
    }

    /**
     * Checks all addresses of an endpoint, and reports it healthy as soon as one of them is. If none is, prefers the
     * result of an address that responded.
     */
    private CompletableFuture<EndpointHealth> check(URI endpoint, Optional<Deadline> until) {
        List<URI> targets = calls.context().ringHolder().current().targetsOf(endpoint);
        CompletableFuture<EndpointHealth> best = new CompletableFuture<>();
        CompletableFuture<List<EndpointHealth>> asked = Futures.forAll(
                targets,
                target -> checkTarget(target, until).thenApply(health -> {
                    if (health.isHealthy()) {
                        best.complete(health);
                    }
                    return health;
                }));
        Futures.forward(
                asked.thenApply(all -> Collections.min(all, Comparator.comparing(EndpointHealth::status))), best);
        return best;
    }

    /** Checks one target. If it does not respond, reports it as unreachable shortly before the deadline. */
    private CompletableFuture<EndpointHealth> checkTarget(URI target, Optional<Deadline> until) {
        Optional<? extends Steps<List<String>>> alarms = protocol.alarms();
        return probes.health(target, until)
                .thenCompose(health -> health.isHealthy() && alarms.isPresent()
                        ? withAlarms(target, health, alarms.get(), until)
                        : CompletableFuture.completedFuture(health));
    }

    /**
     * Marks the endpoint unhealthy if it reports an alarm. If the request fails, for example because it requires
     * authentication, the endpoint stays healthy, since it did reach a quorum.
     */
    private CompletableFuture<EndpointHealth> withAlarms(
            URI target, EndpointHealth health, Steps<List<String>> alarms, Optional<Deadline> until) {
        Calls there = calls.trusts(target) ? calls.atMembers(List.of(target)) : calls.at(target);
        return until.map(time -> there.within(time.left()))
                .orElse(there)
                .start(alarms)
                .handle((found, _) -> found == null || found.isEmpty()
                        ? health
                        : new EndpointHealth(
                                health.endpoint(),
                                Status.UNHEALTHY,
                                "has an alarm: " + ServerText.printable(String.join(", ", found))));
    }
}
