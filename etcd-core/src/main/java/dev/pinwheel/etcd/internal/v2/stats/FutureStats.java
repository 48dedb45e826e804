package dev.pinwheel.etcd.internal.v2.stats;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.internal.engine.CallSequence;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.failover.Endpoints;
import dev.pinwheel.etcd.v2.stats.AsyncStatsApi;
import dev.pinwheel.etcd.v2.stats.LeaderStats;
import dev.pinwheel.etcd.v2.stats.SelfStats;
import dev.pinwheel.etcd.v2.stats.StoreStats;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The asynchronous API for statistics. Thread-safe. */
public final class FutureStats implements AsyncStatsApi {
    private final Calls calls;
    private final StatsOperations operations;

    /** Runs the operations as these calls. */
    public FutureStats(Calls calls, StatsOperations operations) {
        this.calls = calls;
        this.operations = operations;
    }

    @Override
    public CompletableFuture<SelfStats> self() {
        return calls.start(operations.self());
    }

    @Override
    public CompletableFuture<LeaderStats> leader() {
        LeaderSearch search = new LeaderSearch(calls);
        return CallSequence.of(sequence -> askNext(sequence, search));
    }

    private void askNext(CallSequence<LeaderStats> sequence, LeaderSearch search) {
        LeaderSearch.Place place = search.next().orElseThrow(search::notFound);
        sequence.step(
                place.calls().start(operations.leader()),
                found -> {
                    if (found.isPresent()) {
                        sequence.end(found.get());
                    } else {
                        search.isNotLeader(place.endpoint());
                        askNext(sequence, search);
                    }
                },
                failure -> {
                    if (!(failure instanceof ClusterException noAnswer)) {
                        return Optional.of(failure);
                    }
                    search.failed(noAnswer);
                    askNext(sequence, search);
                    return Optional.empty();
                });
    }

    @Override
    public CompletableFuture<StoreStats> store() {
        return calls.start(operations.store());
    }

    @Override
    public AsyncStatsApi at(URI endpoint) {
        return new FutureStats(calls.at(Endpoints.parse(endpoint)), operations);
    }
}
