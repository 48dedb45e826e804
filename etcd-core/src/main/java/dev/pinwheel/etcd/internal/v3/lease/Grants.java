package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.runtime.ClientClosed;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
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
    private final Set<Attempts> running = new OrderedSet<>();

    Grants(Revocations revocations) {
        this.revocations = revocations;
    }

    /**
     * Asks for a lease once.
     *
     * @param take takes over the lease with this id
     * @param discard gives it back if the future was cancelled meanwhile
     */
    <T> CompletableFuture<T> start(
            Calls calls, Duration ttl, BiFunction<Long, LeaseTiming, T> take, Consumer<T> discard) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Attempts attempts = new Attempts(calls.runtime(), ttl, result);
        CompletableFuture<LeaseTiming> grant = calls.startInBackground(attempts.inThisCluster());
        running.add(attempts);
        Futures.onSuccess(attempts.handled, done -> running.remove(attempts));
        Futures.whenDone(
                grant,
                (timing, failure) -> {
                    if (failure != null) {
                        discardAfter(failure, attempts.id);
                        result.completeExceptionally(failure);
                    } else {
                        T lease = take.apply(attempts.id, timing);
                        if (!result.complete(lease)) {
                            discard.accept(lease);
                        }
                    }
                    attempts.handled.complete(null);
                },
                thrown -> {
                    result.completeExceptionally(
                            WorkFailures.internalError(LeaseOperations.GRANT, thrown, Outcome.UNKNOWN));
                    attempts.handled.complete(null);
                    revocations.inDoubt(attempts.id);
                });
        return result;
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
        return CompletableFuture.allOf(
                running.stream().map(attempts -> attempts.handled).toArray(CompletableFuture[]::new));
    }

    /** The client closes, and waits no longer for the grants that are under way. */
    void giveUpAll() {
        for (Attempts attempts : running) {
            attempts.result.completeExceptionally(WorkFailures.unknown(ClientClosed.exception()));
            if (attempts.result.isCompletedExceptionally()) { // Otherwise its caller has just got the lease.
                revocations.inDoubt(attempts.id);
            }
        }
    }

    /**
     * The requests for one lease. Each that follows an attempt in doubt has a new id (L1.7). That attempt could create
     * the lease again after someone has revoked it, and no renewal would show that the keys are gone.
     */
    private final class Attempts implements Request.Replaceable {
        private final ClientRuntime runtime;
        private final Duration ttl;
        private final CompletableFuture<?> result;
        private final CompletableFuture<Void> handled = new CompletableFuture<>();
        private volatile long id;

        Attempts(ClientRuntime runtime, Duration ttl, CompletableFuture<?> result) {
            this.runtime = runtime;
            this.ttl = ttl;
            this.result = result;
            this.id = LeaseOperations.newId(runtime);
        }

        /** Asks again if the earlier cluster may have answered. */
        Steps<LeaseTiming> inThisCluster() {
            int asked = revocations.cluster();
            return call().then(timing -> revocations.cluster() == asked ? Steps.done(timing) : again());
        }

        private Steps<LeaseTiming> again() {
            giveUpId();
            return inThisCluster().then(Steps::done, failure -> {
                throw WorkFailures.unknown(failure);
            });
        }

        @Override
        public Request replacement() {
            giveUpId();
            return call().request();
        }

        private ApiCall<LeaseTiming> call() {
            return LeaseOperations.grant(id, ttl, this)
                    .mapWithResponse((lease, response) -> LeaseTiming.startingAt(response.sentAt(), lease.ttl()));
        }

        private void giveUpId() {
            revocations.inDoubt(id);
            id = LeaseOperations.newId(runtime);
        }

        @Override
        public String toString() {
            return LeaseOperations.GRANT;
        }
    }
}
