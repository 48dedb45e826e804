package dev.pinwheel.etcd.internal.v2.stats;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.failover.Endpoints;
import dev.pinwheel.etcd.v2.stats.LeaderStats;
import dev.pinwheel.etcd.v2.stats.SelfStats;
import dev.pinwheel.etcd.v2.stats.StatsApi;
import dev.pinwheel.etcd.v2.stats.StoreStats;
import java.net.URI;

/** The blocking API for statistics. Thread-safe. */
public record BlockingStats(Calls calls, StatsOperations operations) implements StatsApi {

    @Override
    public SelfStats self() {
        return calls.observe("stats.self", operations.self());
    }

    @Override
    public LeaderStats leader() {
        return calls.observe(
                "stats.leader", "the leader's statistics", on -> on.await(LeaderSearch.of(operations.leader())));
    }

    @Override
    public StoreStats store() {
        return calls.observe("stats.store", operations.store());
    }

    @Override
    public StatsApi at(URI endpoint) {
        return new BlockingStats(calls.at(Endpoints.parse(endpoint)), operations);
    }
}
