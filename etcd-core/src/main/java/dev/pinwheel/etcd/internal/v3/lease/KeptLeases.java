package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.engine.CallExceptions;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Futures;
import dev.pinwheel.etcd.internal.engine.Pauses;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.engine.Timer;
import dev.pinwheel.etcd.internal.v3.GrpcStreams;
import dev.pinwheel.etcd.internal.v3.kv.KeyLeases;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** Grants leases, keeps them alive, and revokes them when they are no longer needed. Thread-safe. */
public final class KeptLeases implements KeyLeases {
    private final GrpcStreams streams;
    private final Timer timer;
    private final Pauses pauses;
    private final RandomGenerator random;
    private final Renewals renewals;
    private final Revocations revocations;
    private final Set<KeptLease> kept = ConcurrentHashMap.newKeySet();
    private final LostLeases losses = new LostLeases();

    /** When to renew each lease for the first time: after an outage, all clients get new leases at the same time. */
    private final double firstRenewal;

    private volatile boolean isClosed;

    /** Keeps no lease yet. */
    public KeptLeases(GrpcStreams streams, Calls calls, Timer timer, RandomGenerator random) {
        this.streams = streams;
        this.timer = timer;
        this.pauses = new Pauses(timer);
        this.random = random;
        this.firstRenewal = 0.2 + 0.8 * random.nextDouble();
        this.renewals = new Renewals(streams, timer);
        this.revocations = new Revocations(calls.within(Duration.ofSeconds(10)), timer, random);
    }

    /**
     * Asks for a lease once, and keeps it alive. If the future is cancelled, revokes the lease once it is granted.
     *
     * @param calls limits the time of the grant
     */
    public CompletableFuture<KeptLease> grant(Calls calls, Duration ttl) {
        return grant(calls, ttl, this::keep, this::discard);
    }

    /** Grants a lease as {@link #grant} does. In an outage, asks again until the deadline of the calls. */
    CompletableFuture<KeptLease> grantInTime(Calls calls, Duration ttl) {
        return RepeatedWork.start(calls, pauses, random, within -> grant(within, ttl), this::discard);
    }

    /** Grants a lease in the same way, but does not keep it alive. Returns its id. */
    CompletableFuture<Long> grantOnce(Calls calls, Duration ttl) {
        return RepeatedWork.start(
                calls,
                pauses,
                random,
                within -> grant(within, ttl, (id, timing) -> id, revocations::later),
                revocations::later);
    }

    private <T> CompletableFuture<T> grant(
            Calls calls, Duration ttl, BiFunction<Long, LeaseTiming, T> granted, Consumer<T> discard) {
        long id = LeaseOperations.newId();
        Steps<LeaseTiming> grant = LeaseOperations.grant(id, ttl);
        if (isClosed) {
            return CompletableFuture.failedFuture(CallExceptions.clientClosed());
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        Futures.whenDone(calls.startInBackground(grant), (timing, failure) -> {
            if (failure != null) {
                discardAfter(failure, id);
                result.completeExceptionally(failure);
                return;
            }
            T lease = granted.apply(id, timing);
            if (!result.complete(lease)) {
                discard.accept(lease);
            }
        });
        return result;
    }

    /** Runs the next step of repeated work after a pause. If the client is closed, at once: the step then fails. */
    public Timer.Task after(Duration pause, Runnable step) {
        return pauses.after(pause, step);
    }

    /** Renews a lease once. In an outage, tries again until the deadline of the calls. */
    CompletableFuture<LeaseTiming> renewOnce(Calls calls, long id) {
        Function<Calls, CompletableFuture<LeaseTiming>> renewal = within -> isClosed
                ? CompletableFuture.failedFuture(CallExceptions.clientClosed())
                : SingleRenewal.start(streams, id);
        return RepeatedWork.start(calls, pauses, random, renewal, renewed -> {});
    }

    /** Keeps a lease alive that exists. */
    KeptLease keep(long id, LeaseTiming timing) {
        KeptLease lease =
                new KeptLease(id, timing.renewedFirstAfter(firstRenewal), renewals, timer, losses, this::lost);
        kept.add(lease);
        if (isClosed) {
            discard(lease);
        } else {
            lease.follow();
        }
        return lease;
    }

    /** What the holders of a lost lease have written must not remain. */
    private void lost(KeptLease lease, String reason) {
        kept.remove(lease);
        revocations.later(lease.id());
        streams.engine().events().leaseLost(lease.id(), lease.ttl(), reason);
    }

    /** Returns how many leases the client keeps alive. */
    public int count() {
        return kept.size();
    }

    /**
     * Ends a lease.
     *
     * @param calls limits how long the result takes
     * @return whether the lease existed until now, as far as that is known
     */
    public CompletableFuture<Boolean> end(KeptLease lease, Calls calls) {
        kept.remove(lease);
        return lease.end()
                ? revocations.now(lease.id(), calls)
                : CompletableFuture.completedFuture(false); // It is being revoked.
    }

    /** Ends a lease in the background. */
    public void discard(KeptLease lease) {
        kept.remove(lease);
        if (lease.end()) {
            revocations.later(lease.id());
        }
    }

    @Override
    public Optional<String> loss(long id) {
        return losses.find(id);
    }

    @Override
    public long newId() {
        return LeaseOperations.newId();
    }

    @Override
    public Steps<Duration> grant(long id, Duration ttl) {
        return LeaseOperations.grant(id, ttl).map(LeaseTiming::granted);
    }

    @Override
    public void discard(long id, boolean isGranted) {
        if (isGranted) {
            revocations.later(id);
        } else {
            revocations.inDoubt(id);
        }
    }

    /** Revokes a lease whose grant has failed, if etcd may have granted it. */
    private void discardAfter(Throwable failure, long id) {
        boolean neverExisted = failure instanceof IllegalStateException
                || (failure instanceof EtcdException known && known.outcome() == Outcome.NOT_APPLIED);
        if (!neverExisted) {
            revocations.inDoubt(id);
        }
    }

    /** Ends all leases. Returns as soon as etcd has done it, or the deadline of {@code calls} has passed. */
    public void close(Calls calls) {
        isClosed = true;
        Calls together = calls.asOne();
        List<CompletableFuture<Boolean>> ends = new ArrayList<>();
        for (KeptLease lease : List.copyOf(kept)) {
            kept.remove(lease);
            if (lease.clientClosed()) {
                ends.add(revocations.now(lease.id(), together));
            }
        }
        pauses.close();
        Futures.awaitEnd(CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new)));
    }
}
