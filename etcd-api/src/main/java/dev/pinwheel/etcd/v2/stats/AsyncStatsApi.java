package dev.pinwheel.etcd.v2.stats;

import dev.pinwheel.etcd.CheckReturnValue;
import java.net.URI;
import java.util.concurrent.CompletableFuture;

/** {@link StatsApi} with futures, which fail with the exceptions that the blocking methods throw. */
public interface AsyncStatsApi {

    /** See {@link StatsApi#self}. */
    CompletableFuture<SelfStats> self();

    /** See {@link StatsApi#leader}. */
    CompletableFuture<LeaderStats> leader();

    /** See {@link StatsApi#store}. */
    CompletableFuture<StoreStats> store();

    /** See {@link StatsApi#at}. */
    @CheckReturnValue
    AsyncStatsApi at(URI endpoint);
}
