package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.OrderedSet;
import dev.pinwheel.etcd.internal.v3.WorkFailures;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Asks for leases, and revokes those that etcd may have granted but no caller gets. Thread-safe. */
final class Grants {
    private final Revocations revocations;
    private final Set<CompletableFuture<?>> running = new OrderedSet<>();

    Grants(Revocations revocations) {
        this.revocations = revocations;
    }

    /**
     * Asks for a lease once.
     *
     * @param take takes over the lease with this id
     * @param discard gives it back if the future was cancelled meanwhile
     */
    @SuppressWarnings("CollectionUndefinedEquality") // A future equals only itself.
    <T> CompletableFuture<T> start(
            Calls calls, Duration ttl, BiFunction<Long, LeaseTiming, T> take, Consumer<T> discard) {
        long id = LeaseOperations.newId(calls.runtime());
        CompletableFuture<LeaseTiming> grant = calls.startInBackground(inThisCluster(id, ttl));
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture<Void> handled = new CompletableFuture<>();
        running.add(handled);
        Futures.onSuccess(handled, done -> running.remove(handled));
        Futures.whenDone(
                grant,
                (timing, failure) -> {
                    if (failure != null) {
                        discardAfter(failure, id);
                        result.completeExceptionally(failure);
                    } else {
                        T lease = take.apply(id, timing);
                        if (!result.complete(lease)) {
                            discard.accept(lease);
                        }
                    }
                    handled.complete(null);
                },
                thrown -> {
                    result.completeExceptionally(
                            WorkFailures.internalError("the grant of a lease", thrown, Outcome.UNKNOWN));
                    handled.complete(null);
                    revocations.inDoubt(id);
                });
        return result;
    }

    /** Asks again if the earlier cluster may have answered. A lease that exists already is read instead. */
    private Steps<LeaseTiming> inThisCluster(long id, Duration ttl) {
        int asked = revocations.cluster();
        return LeaseOperations.grant(id, ttl)
                .then(timing ->
                        revocations.cluster() == asked ? Steps.done(timing) : LeaseOperations.readOrGrant(id, ttl));
    }

    private void discardAfter(Throwable failure, long id) {
        boolean neverExisted = failure instanceof IllegalStateException
                || (failure instanceof EtcdException known && known.outcome() == Outcome.NOT_APPLIED);
        if (!neverExisted) {
            revocations.inDoubt(id);
        }
    }

    /** Returns a future that completes when the grants that are under way have ended. */
    CompletableFuture<Void> ends() {
        return CompletableFuture.allOf(running.toArray(CompletableFuture[]::new));
    }
}
