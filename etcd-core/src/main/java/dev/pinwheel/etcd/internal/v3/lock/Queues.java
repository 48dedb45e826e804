package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The queues of one view of a client. Thread-safe.
 *
 * @param requests limits the time of each request, not of the wait in a queue
 */
record Queues(LockServices services, Calls requests, String namespace, KvOperations operations) {

    static Queues of(LockServices services, Calls calls, String namespace) {
        return new Queues(services, calls.onEngine(), namespace, KvOperations.of(namespace));
    }

    /** Waits for the first place in a queue; see {@link Acquisition#start}. */
    CompletableFuture<Optional<Holding>> enter(LockQueue queue, Bytes value, Duration ttl, Optional<Duration> atMost) {
        return Acquisition.start(this, queue, value, ttl, atMost);
    }

    /** Commits a transaction that can be repeated. */
    CompletableFuture<Txn.Result> commit(Txn txn) {
        return commit(requests, operations.commitRepeatably(txn));
    }

    /** Returns a future that completes when a key of a contender is deleted; see {@link KeyDeletion#of}. */
    CompletableFuture<Void> deletion(String key, long created, long revision) {
        return KeyDeletion.of(services, requests, operations, key, created, revision);
    }

    private static <T> CompletableFuture<T> commit(Calls calls, ApiCall<T> operation) {
        try {
            return calls.start(operation);
        } catch (IllegalStateException closed) {
            return CompletableFuture.failedFuture(closed);
        }
    }

    /** Gives up a place. Returns whether it was held until now, as far as that is known. */
    CompletableFuture<Boolean> release(Holding holding) {
        boolean wasHeld = holding.isHeld();
        holding.keyDeletion().cancel(false); // From now on, its deletion is no loss.
        Calls together = requests.asOne();
        if (!wasHeld) {
            return services.lease().leases().end(holding.lease(), together).thenApply(existed -> false);
        }
        ApiCall<Txn.Result> leave = operations.commitRepeatably(
                holding.queue().leave(holding.lease().id(), holding.token()));
        ApiCall<Boolean> left = new ApiCall<>(
                leave.request(),
                (request, response) -> leave.reader().read(request, response).succeeded() || response.isRepeated());
        return commit(together, left)
                .exceptionally(unanswered -> true)
                .thenCompose(held ->
                        services.lease().leases().end(holding.lease(), together).thenApply(existed -> held));
    }

    /** Gives up a place in the background. */
    void discard(Holding holding) {
        holding.keyDeletion().cancel(false);
        services.lease().leases().discard(holding.lease());
    }
}
