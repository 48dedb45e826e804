package dev.pinwheel.etcd.internal.v2.stats;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.failover.Endpoints;
import dev.pinwheel.etcd.internal.v2.V2Names;
import dev.pinwheel.etcd.v2.stats.LeaderStats;
import dev.pinwheel.etcd.v2.stats.SelfStats;
import dev.pinwheel.etcd.v2.stats.StatsApi;
import dev.pinwheel.etcd.v2.stats.StoreStats;
import java.net.URI;

/** The blocking API for statistics. Thread-safe. */
public record BlockingStats(Calls calls, StatsOperations operations) implements StatsApi {

    @Override
    public SelfStats self() {
        return calls.observe(V2Names.STATS_SELF, operations.self());
    }

    @Override
    public LeaderStats leader() {
        return calls.observe(
                V2Names.STATS_LEADER, "the leader's statistics", on -> on.await(LeaderSearch.of(operations.leader())));
    }

    @Override
    public StoreStats store() {
        return calls.observe(V2Names.STATS_STORE, operations.store());
    }

    @Override
    public StatsApi at(URI endpoint) {
        return new BlockingStats(calls.at(Endpoints.parse(endpoint)), operations);
    }

    @Override
    public String toString() {
        return ViewText.of(StatsApi.class, calls);
    }
}
