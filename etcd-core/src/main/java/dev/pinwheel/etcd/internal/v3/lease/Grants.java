package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.OrderedSet;
import dev.pinwheel.etcd.internal.v3.WorkFailures;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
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
        AtomicLong id = new AtomicLong(LeaseOperations.newId(calls.runtime()));
        CompletableFuture<LeaseTiming> grant = calls.startInBackground(withoutDoubt(calls.runtime(), id, ttl));
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture<Void> handled = new CompletableFuture<>();
        running.add(handled);
        Futures.onSuccess(handled, done -> running.remove(handled));
        Futures.whenDone(
                grant,
                (timing, failure) -> {
                    if (failure != null) {
                        discardAfter(failure, id.get());
                        result.completeExceptionally(failure);
                    } else {
                        T lease = take.apply(id.get(), timing);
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
                    revocations.inDoubt(id.get());
                });
        return result;
    }

    /**
     * Asks for a lease until etcd has answered the only request with its id. If a second request is under way, it can
     * create the lease again after someone has revoked it, and no renewal would show that the keys are gone. A lease
     * that the earlier cluster may have granted is given up, too.
     *
     * @param id holds the id to ask for, and gets each new one
     */
    private Steps<LeaseTiming> withoutDoubt(ClientRuntime runtime, AtomicLong id, Duration ttl) {
        int asked = revocations.cluster();
        return LeaseOperations.grant(id.get(), ttl).then(timing -> {
            if (timing.isPresent() && revocations.cluster() == asked) {
                return Steps.done(timing.get());
            }
            revocations.inDoubt(id.getAndSet(LeaseOperations.newId(runtime)));
            return withoutDoubt(runtime, id, ttl).then(Steps::done, failure -> {
                throw WorkFailures.unknown(failure);
            });
        });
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
