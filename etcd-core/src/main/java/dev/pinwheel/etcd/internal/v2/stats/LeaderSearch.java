package dev.pinwheel.etcd.internal.v2.stats;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.failover.Targets;
import dev.pinwheel.etcd.v2.stats.LeaderStats;
import java.net.URI;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Asks one endpoint after the other for the statistics that only the leader has. {@link HedgedSearch} keeps a hung
 * endpoint from using up the deadline.
 *
 * @param failures why the endpoints that were asked are not the leader
 */
record LeaderSearch(ApiCall<Optional<LeaderStats>> call, Iterator<URI> untried, List<EndpointFailure> failures) {

    static Steps<LeaderStats> of(ApiCall<Optional<LeaderStats>> call) {
        return context -> {
            List<URI> all = context.ringHolder().current().fromPin();
            CompletableFuture<LeaderStats> inOrder = new LeaderSearch(call, all.iterator(), new ArrayList<>())
                    .askNext(List.of())
                    .start(context);
            return new HedgedSearch(call, context, inOrder).start(all.subList(1, all.size()));
        };
    }

    private Steps<LeaderStats> askNext(List<EndpointFailure> ofLast) {
        failures.addAll(ofLast);
        if (!untried.hasNext()) {
            throw new ClusterException(
                    "GET /v2/stats/leader failed: no endpoint responded as the leader (" + failures.size() + " tried)",
                    failures,
                    Outcome.NOT_APPLIED);
        }
        URI endpoint = untried.next();
        EndpointFailure follower =
                new EndpointFailure.ServerFailure(Targets.endpointOf(endpoint), "403: not current leader", 403);
        Steps<Optional<LeaderStats>> ask = context -> call.start(context.at(endpoint));
        return ask.then(found -> found.isPresent() ? Steps.done(found.get()) : askNext(List.of(follower)), failure -> {
            if (failure instanceof ClusterException unanswered) {
                return askNext(unanswered.failures());
            }
            throw failure;
        });
    }
}
