package dev.pinwheel.etcd.internal.v2.stats;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.failover.Endpoints;
import dev.pinwheel.etcd.internal.v2.V2Names;
import dev.pinwheel.etcd.v2.stats.AsyncStatsApi;
import dev.pinwheel.etcd.v2.stats.LeaderStats;
import dev.pinwheel.etcd.v2.stats.SelfStats;
import dev.pinwheel.etcd.v2.stats.StoreStats;
import java.net.URI;
import java.util.concurrent.CompletableFuture;

/** The asynchronous API for statistics. Thread-safe. */
public record FutureStats(Calls calls, StatsOperations operations) implements AsyncStatsApi {

    @Override
    public CompletableFuture<SelfStats> self() {
        return calls.observeFuture(V2Names.STATS_SELF, operations.self());
    }

    @Override
    public CompletableFuture<LeaderStats> leader() {
        return calls.observeFuture(
                V2Names.STATS_LEADER, "the leader's statistics", on -> on.start(LeaderSearch.of(operations.leader())));
    }

    @Override
    public CompletableFuture<StoreStats> store() {
        return calls.observeFuture(V2Names.STATS_STORE, operations.store());
    }

    @Override
    public AsyncStatsApi at(URI endpoint) {
        return new FutureStats(calls.at(Endpoints.parse(endpoint)), operations);
    }

    @Override
    public String toString() {
        return ViewText.of(AsyncStatsApi.class, calls);
    }
}
