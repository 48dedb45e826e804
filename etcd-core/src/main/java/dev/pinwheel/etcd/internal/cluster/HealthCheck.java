package dev.pinwheel.etcd.internal.cluster;

import dev.pinwheel.etcd.EndpointHealth;
import dev.pinwheel.etcd.EndpointHealth.Status;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Deadline;
import dev.pinwheel.etcd.internal.engine.Probes;
import dev.pinwheel.etcd.internal.engine.Protocol;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out whether reads and writes work at an endpoint: whether it reaches a quorum, and then whether there is an
 * alarm, as {@code etcdctl endpoint health} does. Thread-safe.
 *
 * @param calls have no deadline
 */
record HealthCheck(Calls calls, Protocol protocol, Probes probes) {

    /** Checks endpoints at the same time. */
    CompletableFuture<List<EndpointHealth>> check(List<URI> endpoints, Optional<Deadline> deadline) {
        List<CompletableFuture<EndpointHealth>> asked =
                endpoints.stream().map(endpoint -> check(endpoint, deadline)).toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> asked.stream().map(CompletableFuture::join).toList());
    }

    /** Checks an endpoint. If it does not respond, that is the result, shortly before the deadline passes. */
    private CompletableFuture<EndpointHealth> check(URI endpoint, Optional<Deadline> deadline) {
        Optional<Deadline> until = deadline.map(Deadline::withReserve);
        return probes.health(endpoint, until)
                .thenCompose(health -> health.isHealthy()
                        ? protocol.alarms()
                                .map(alarms -> withAlarms(health, alarms, until))
                                .orElseGet(() -> CompletableFuture.completedFuture(health))
                        : CompletableFuture.completedFuture(health));
    }

    /** An endpoint that does not tell its alarms, perhaps because it wants to know the user, still reaches a quorum. */
    private CompletableFuture<EndpointHealth> withAlarms(
            EndpointHealth health, ApiCall<List<String>> alarms, Optional<Deadline> until) {
        URI endpoint = health.endpoint();
        Calls there = calls.trusts(endpoint) ? calls.atMembers(List.of(endpoint)) : calls.at(endpoint);
        return until.map(time -> there.within(time.left()))
                .orElse(there)
                .start(alarms)
                .handle((found, failure) -> found == null || found.isEmpty()
                        ? health
                        : new EndpointHealth(endpoint, Status.UNHEALTHY, "has an alarm: " + String.join(", ", found)));
    }
}
