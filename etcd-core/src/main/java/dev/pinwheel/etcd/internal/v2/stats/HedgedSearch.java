package dev.pinwheel.etcd.internal.v2.stats;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.CallContext;
import dev.pinwheel.etcd.internal.engine.CallFuture;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.failover.FailoverPolicy;
import dev.pinwheel.etcd.internal.runtime.Durations;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.v2.stats.LeaderStats;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Hedges a slow {@link LeaderSearch} by asking the other endpoints in parallel. The search keeps running, because the
 * slow endpoint may be the leader. If nobody finds the leader, the search alone reports the failures. Thread-safe.
 */
final class HedgedSearch {
    /** A healthy member responds within one failover step. */
    private static final Duration MAX_DELAY = Duration.ofNanos(FailoverPolicy.MIN_STEP);

    private final ApiCall<Optional<LeaderStats>> call;
    private final CallContext context;
    private final CompletableFuture<LeaderStats> search;
    private volatile @Nullable LeaderStats foundByHedge;

    HedgedSearch(ApiCall<Optional<LeaderStats>> call, CallContext context, CompletableFuture<LeaderStats> search) {
        this.call = call;
        this.context = context;
        this.search = search;
    }

    CompletableFuture<LeaderStats> start(List<URI> others) {
        CallFuture<LeaderStats> result = new CallFuture<>(() -> search.cancel(true));
        Futures.whenDone(
                search,
                (stats, failure) -> {
                    LeaderStats found = foundByHedge;
                    if (found == null) {
                        result.finish(stats, failure);
                    } else {
                        context.callbacks().execute(() -> result.succeed(found));
                    }
                },
                result::fail);
        Duration delay = context.deadline()
                .map(deadline -> Durations.min(MAX_DELAY, deadline.left().dividedBy(2)))
                .orElse(MAX_DELAY);
        context.timer().after(delay, () -> others.forEach(this::ask)).cancelWhenDone(search);
        return result;
    }

    private void ask(URI endpoint) {
        CompletableFuture<Optional<LeaderStats>> hedge =
                new Calls(context.at(endpoint), context::deadline, false).startInBackground(call);
        Futures.whenDone(search, (_, _) -> hedge.cancel(true));
        Futures.onSuccess(hedge, response -> response.ifPresent(this::onFound));
    }

    private void onFound(LeaderStats stats) {
        foundByHedge = stats;
        search.cancel(true);
    }
}
