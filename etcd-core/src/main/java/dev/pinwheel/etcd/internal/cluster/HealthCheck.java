package dev.pinwheel.etcd.internal.cluster;

import dev.pinwheel.etcd.EndpointHealth;
import dev.pinwheel.etcd.EndpointHealth.Status;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Calls;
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
 * Finds out whether reads and writes work at an endpoint: whether it reaches a quorum, and then whether there is an
 * alarm, as {@code etcdctl endpoint health} does. Thread-safe.
 *
 * @param calls have no deadline
 */
record HealthCheck(Calls calls, ClusterProtocol protocol, Probes probes) {

    /** Checks endpoints at the same time. */
    CompletableFuture<List<EndpointHealth>> check(List<URI> endpoints, Optional<Deadline> deadline) {
        Optional<Deadline> until = deadline.map(Deadline::withReserve);
        return prepared(until).thenCompose(ready -> Futures.forAll(endpoints, endpoint -> check(endpoint, until)));
    }

    /** Waits for the addresses and the identity of the cluster, but leaves most of the time to the checks. */
    private CompletableFuture<Boolean> prepared(Optional<Deadline> until) {
        CompletableFuture<Boolean> ready = calls.options().prepare();
        Pauses pauses = calls.options().environment().pauses();
        return until.isEmpty() ? ready : pauses.completeAfter(until.get().left().dividedBy(4), ready, true);
    }

    /** Checks an endpoint, which is healthy as soon as one of its addresses is. Otherwise one that responds counts. */
    private CompletableFuture<EndpointHealth> check(URI endpoint, Optional<Deadline> until) {
        List<URI> targets = calls.options().ringHolder().current().targetsOf(endpoint);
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

    /** Checks a target. If it does not respond, that is the result, shortly before the deadline passes. */
    private CompletableFuture<EndpointHealth> checkTarget(URI target, Optional<Deadline> until) {
        Optional<ApiCall<List<String>>> alarms = protocol.alarms();
        return probes.health(target, until)
                .thenCompose(health -> health.isHealthy() && alarms.isPresent()
                        ? withAlarms(target, health, alarms.get(), until)
                        : CompletableFuture.completedFuture(health));
    }

    /** An endpoint that does not tell its alarms, perhaps because it wants to know the user, still reaches a quorum. */
    private CompletableFuture<EndpointHealth> withAlarms(
            URI target, EndpointHealth health, ApiCall<List<String>> alarms, Optional<Deadline> until) {
        Calls there = calls.trusts(target) ? calls.atMembers(List.of(target)) : calls.at(target);
        return until.map(time -> there.within(time.left()))
                .orElse(there)
                .start(alarms)
                .handle((found, failure) -> found == null || found.isEmpty()
                        ? health
                        : new EndpointHealth(
                                health.endpoint(),
                                Status.UNHEALTHY,
                                "has an alarm: " + ServerText.printable(String.join(", ", found))));
    }
}
