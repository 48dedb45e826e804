package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.BackgroundWork;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.runtime.Caller;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.internal.v3.lease.Handover;
import dev.pinwheel.etcd.internal.v3.lease.KeptLeases;
import dev.pinwheel.etcd.internal.v3.lease.LeaseUse;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lock.Elections.Leadership;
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
record Queues(LockServices services, Calls calls, String namespace, KvOperations operations) {

    static Queues of(LockServices services, Calls calls, String namespace) {
        return new Queues(services, calls, namespace, KvOperations.of(namespace));
    }

    Queues with(Calls other) {
        return new Queues(services, other, namespace, operations);
    }

    /** Waits until the application holds a lock. */
    Steps<Lock> acquire(LockQueue queue, Duration ttl) {
        return enter(queue, "", ttl, Optional.empty(), Optional::orElseThrow);
    }

    /** Waits for a lock for some time. */
    Steps<Optional<Lock>> tryAcquire(LockQueue queue, Duration ttl, Duration atMost) {
        if (atMost.isNegative()) {
            throw new IllegalArgumentException("atMost is " + atMost + "; give zero to try once, or a time to wait");
        }
        return enter(queue, "", ttl, Optional.of(atMost), held -> held.map(lock -> lock));
    }

    /** Waits until the application is the leader. */
    Steps<Leadership> campaign(LockQueue queue, String candidate, Duration ttl) {
        return enter(queue, candidate, ttl, Optional.empty(), held -> new HeldLeadership(held.orElseThrow()));
    }

    /** Waits for the first place in a queue; see {@link Acquisition#start}. */
    <T> Steps<T> enter(
            LockQueue queue,
            String value,
            Duration ttl,
            Optional<Duration> atMost,
            Function<Optional<HeldLock>, T> result) {
        Throwable here = new Throwable("acquired here");
        return options -> BackgroundWork.acquiring(
                        (queue.kind() == LockQueue.Kind.LOCK ? "the wait for the " : "the campaign for the ") + queue,
                        () -> Acquisition.start(this, queue, Bytes.utf8(value), ttl, atMost, options.caller()),
                        place -> place.map(holding ->
                                Handover.of(() -> new HeldLock(this, holding, here), () -> discard(holding))),
                        held -> held.ifPresent(HeldLock::discard),
                        result)
                .start(options);
    }

    KeptLeases leases() {
        return services.lease().leases();
    }

    /** Reads whether a contender holds a lock. */
    CompletableFuture<Boolean> isTaken(LockQueue queue) {
        return calls.startInBackground(operations
                .get(queue.oldest())
                .map(oldest -> oldest.first().filter(queue::isContender).isPresent()));
    }

    /** Writes the key of a contender, and finds its place. */
    CompletableFuture<QueuePlace> write(LockQueue queue, LeaseUse lease, Bytes value, Optional<Caller> waiting) {
        ApiCall<Txn.Result> enter = operations.commitRepeatably(queue.enter(lease.id(), value));
        ApiCall<QueuePlace> entered = new ApiCall<>(enter.request(), (request, response) -> {
            Txn.Result result = enter.reader().read(request, response);
            if (!result.succeeded() || response.isRepeated()) {
                lease.retire();
            }
            return queue.entered(result);
        });
        return calls.startInBackground(entered, waiting);
    }

    /** Finds the place of a contender that has entered at a revision. */
    CompletableFuture<QueuePlace> look(LockQueue queue, long leaseId, long entered) {
        return calls.startInBackground(
                queue.kind() == LockQueue.Kind.LOCK
                        ? operations.read(queue.look(leaseId, entered)).map(found -> queue.looked(found, entered))
                        : new Candidates(queue, operations).place(leaseId, entered, calls));
    }

    /** Returns a future that completes when the own key of a contender is deleted; see {@link KeyDeletion#of}. */
    CompletableFuture<Void> deletion(String key, long created, long revision) {
        return KeyDeletion.of(services, calls.onEngine(), operations, key, created, revision);
    }

    /** Gives up a place, also if interrupted. Returns whether it was held until now, as far as that is known. */
    boolean release(HeldPlace holding) {
        Caller caller = new Caller(Runnable::run, calls.runtime());
        return caller.await(release(holding, caller));
    }

    private CompletableFuture<Boolean> release(HeldPlace holding, Caller waiting) {
        boolean wasHeld = holding.isHeld();
        holding.stopWatching();
        Calls together = calls.asOne();
        LeaseUse lease = holding.lease();
        if (!wasHeld) {
            return lease.revoke(together).thenApply(isGone -> false);
        }
        ApiCall<Txn.Result> leave = operations.commitRepeatably(holding.queue().leave(lease.id(), holding.token()));
        ApiCall<Boolean> left = new ApiCall<>(leave.request(), (request, response) -> {
            boolean isDeleted = leave.reader().read(request, response).succeeded();
            if (!isDeleted || response.isRepeated()) {
                lease.retire();
            }
            return isDeleted || response.isRepeated();
        });
        return leases().inThisCluster(together.startInBackground(left, Optional.of(waiting)))
                .exceptionally(unanswered -> {
                    lease.retire();
                    return true;
                })
                .thenCompose(held -> lease.giveBack(together).thenApply(ended -> held));
    }

    /** Gives up a place in the background. */
    void discard(HeldPlace holding) {
        services.open().remove(holding);
        holding.stopWatching();
        holding.lease().discard();
    }
}
