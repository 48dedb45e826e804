package dev.pinwheel.etcd.internal.v3.hold;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.engine.BackgroundWork;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.internal.v3.lease.Handover;
import dev.pinwheel.etcd.internal.v3.lease.KeptLeases;
import dev.pinwheel.etcd.internal.v3.watch.WatchedRange;
import dev.pinwheel.etcd.internal.v3.watch.Watches;
import dev.pinwheel.etcd.provider.QueueRules;
import dev.pinwheel.etcd.provider.QueueRules.OwnKey;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The queues of one view of a client. Thread-safe.
 *
 * @param calls limits the time of each request, not of the wait in a queue
 */
public record Queues(LockServices services, Calls calls, String namespace, KvOperations operations) {
    /** Returns the queues of a namespace. */
    public static Queues of(LockServices services, Calls calls, String namespace) {
        return new Queues(services, calls, namespace, KvOperations.of(namespace));
    }

    /** Returns the same queues with other calls. */
    public Queues with(Calls other) {
        return new Queues(services, other, namespace, operations);
    }

    /** Waits until the application holds a lock. */
    public Steps<Lock> acquire(QueueRules rules, Duration ttl) {
        return enter(rules, ttl, Optional.empty(), this::lockOf, Optional::orElseThrow);
    }

    /** Waits for a lock for some time. */
    public Steps<Optional<Lock>> tryAcquire(QueueRules rules, Duration ttl, Duration atMost) {
        return enter(rules, ttl, Optional.of(atMost), this::lockOf, held -> held.map(lock -> lock));
    }

    /** Returns the plain handle of a place. */
    public HeldLock lockOf(HeldPlace place) {
        return new HeldLock(services.lease(), place.hold(), place);
    }

    /**
     * Waits until the contender holds a key of a queue.
     *
     * @param atMost how long to wait for others; empty for as long as it takes
     * @param handle makes the object that the application will close
     * @param result gets that object, or nothing if the time is up
     */
    public <H extends HeldLock, T> Steps<T> enter(
            QueueRules rules,
            Duration ttl,
            Optional<Duration> atMost,
            Function<HeldPlace, H> handle,
            Function<Optional<H>, T> result) {
        if (atMost.filter(Duration::isNegative).isPresent()) {
            throw new IllegalArgumentException(
                    "atMost is " + atMost.get() + "; give zero to try once, or a time to wait");
        }
        Throwable here = new Throwable("acquired here");
        Function<HeldPlace, H> tracked = handle.andThen(lock -> {
            lock.reportIfForgotten(here);
            return lock;
        });
        return options -> BackgroundWork.acquiring(
                        (rules.isElection() ? "the campaign for the " : "the wait for the ") + rules,
                        () -> Acquisition.start(this, rules, ttl, atMost, options.caller()),
                        won -> won.map(place -> Handover.of(() -> tracked.apply(place), place::discard)),
                        held -> held.ifPresent(HeldLock::discard),
                        result)
                .start(options);
    }

    /** Returns the leases of the client. */
    public KeptLeases leases() {
        return services.lease().leases();
    }

    /** Returns the watches of the client. */
    public Watches watches() {
        return services.lease().watches();
    }

    /** Returns whether a contender waits for the end of a failure: an outage, or a full disk. */
    public boolean isRetryable(Throwable failure) {
        return calls.isOutage(failure) || Refusals.is(failure, RefusedException.Reason.OUT_OF_SPACE);
    }

    WatchedRange watched(KeyRange range) {
        return operations.watched(range, calls.onEngine());
    }

    /**
     * Deletes a lost key that a put has taken off its lease. It would never expire, and block its queue for good. Does
     * nothing after the loss of the lease, when the client may be cut off, or follow another cluster.
     */
    CompletableFuture<?> deleteIfOverwritten(OwnKey own, LeaseUse lease) {
        if (lease.lease().lossReason().isPresent()) {
            return CompletableFuture.completedFuture(false);
        }
        Txn deletion = Txn.when(
                        Condition.createRevision(own.key()).is(own.created()),
                        Condition.modRevision(own.key()).greaterThan(own.created()))
                .then(Delete.key(own.key()));
        return leases().inThisCluster(calls.startInBackground(operations.commitRepeatably(deletion)));
    }
}
