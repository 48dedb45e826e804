package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.engine.Futures;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.OperationResult;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Gives the keys of one call that have a time to live a lease each. Revokes the leases of those that were not written,
 * or perhaps not: a late write then fails.
 */
final class TimedKeys {
    private final KeyLeases leases;
    private final Map<Long, Duration> needed = new LinkedHashMap<>();

    TimedKeys(KeyLeases leases) {
        this.leases = leases;
    }

    /** Returns the write with the id of its lease, which has to be granted first. */
    Put lease(Put put) {
        if (put.ttl().isEmpty()) {
            return put;
        }
        long id = leases.newId();
        needed.put(id, put.ttl().get());
        Put plain = put.keepsValue() ? Put.keepValue(put.keyBytes()) : Put.of(put.keyBytes(), put.valueBytes());
        Put leased = plain.withLease(id);
        return put.returnsPrevious() ? leased.returnPrevious() : leased;
    }

    /** Returns the transaction with the ids of the leases. */
    Txn lease(Txn txn) {
        if (!hasTimedKeys(txn)) {
            return txn;
        }
        return Txn.when(txn.conditions().toArray(Condition[]::new))
                .then(lease(txn.thenBranch()))
                .otherwise(lease(txn.otherwiseBranch()));
    }

    private static boolean hasTimedKeys(Txn txn) {
        return Stream.concat(txn.thenBranch().stream(), txn.otherwiseBranch().stream())
                .anyMatch(operation -> operation instanceof Put put
                        ? put.ttl().isPresent()
                        : operation instanceof Txn inner && hasTimedKeys(inner));
    }

    private Operation[] lease(List<Operation> branch) {
        return branch.stream().map(this::lease).toArray(Operation[]::new);
    }

    private Operation lease(Operation operation) {
        if (operation instanceof Put put) {
            return lease(put);
        }
        return operation instanceof Txn txn ? lease(txn) : operation;
    }

    /** Returns steps that grant the leases, and then write all keys or none. */
    <T> Steps<T> write(Steps<T> write, Predicate<T> isWritten) {
        return withLeases(write, result -> isWritten.test(result) ? needed.keySet() : Set.of());
    }

    /** Returns steps that grant the leases, and then commit a transaction. */
    Steps<Txn.Result> commit(Txn leased, Steps<Txn.Result> commit) {
        return withLeases(commit, result -> written(leased, result));
    }

    private <T> Steps<T> withLeases(Steps<T> write, Function<T, Set<Long>> written) {
        if (needed.isEmpty()) {
            return write;
        }
        return options -> {
            CompletableFuture<T> result = afterGrants(write).start(options);
            Futures.whenDone(result, (value, failure) -> {
                if (failure == null) {
                    discardExcept(written.apply(value));
                } else {
                    discardAfter(failure);
                }
            });
            return result;
        };
    }

    private <T> Steps<T> afterGrants(Steps<T> write) {
        Steps<T> steps = write;
        for (Map.Entry<Long, Duration> lease : needed.entrySet()) {
            Steps<T> next = steps;
            steps = leases.grant(lease.getKey(), lease.getValue()).then(granted -> next, failure -> {
                throw notWritten(failure);
            });
        }
        return steps;
    }

    /** Only the lease may exist after a failed grant: the write itself was not sent. */
    private static EtcdException notWritten(EtcdException failure) {
        String text = "nothing was written, because a lease was not granted";
        EtcdException known = failure;
        if (failure.outcome() == Outcome.UNKNOWN) {
            if (failure instanceof RefusedException refused) {
                known = new RefusedException(refused.reason(), text);
            } else if (failure instanceof ClusterException cluster) {
                known = new ClusterException(text, cluster.failures(), Outcome.NOT_APPLIED);
            } else if (failure instanceof DeadlineExceededException) {
                known = new DeadlineExceededException(text + " within the deadline", Outcome.NOT_APPLIED);
            } else if (failure instanceof CallCancelledException) {
                known = new CallCancelledException(text + " before the call was cancelled", Outcome.NOT_APPLIED);
            }
        }
        if (known != failure) {
            known.addSuppressed(failure);
        }
        return known;
    }

    /** Keeps the leases of a write that turns out to have been applied. */
    private void discardAfter(Throwable failure) {
        CompletableFuture<Boolean> wasApplied =
                failure instanceof EtcdException known ? known.wasApplied() : CompletableFuture.completedFuture(false);
        Futures.whenDone(wasApplied, (applied, unknown) -> {
            if (unknown != null || !applied) {
                discardAll();
            }
        });
    }

    private void discardAll() {
        needed.keySet().forEach(id -> leases.discard(id, false));
    }

    private void discardExcept(Set<Long> used) {
        needed.keySet().stream().filter(id -> !used.contains(id)).forEach(id -> leases.discard(id, true));
    }

    /** Returns the leases of the branches that were applied. */
    private static Set<Long> written(Txn txn, Txn.Result result) {
        Set<Long> written = new HashSet<>();
        List<Operation> applied = result.succeeded() ? txn.thenBranch() : txn.otherwiseBranch();
        for (int i = 0; i < applied.size(); i++) {
            OperationResult inner = result.results().get(i);
            if (applied.get(i) instanceof Put put) {
                written.add(put.leaseId());
            } else if (applied.get(i) instanceof Txn nested && inner instanceof Txn.Result ofNested) {
                written.addAll(written(nested, ofNested));
            }
        }
        return written;
    }
}
