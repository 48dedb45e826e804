package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.v3.kv.GuardKeys;
import dev.pinwheel.etcd.internal.v3.wire.Namespace;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.OperationResult;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Excludes the guard keys from the ranges that a transaction deletes. An exactly-once write also puts its guard, and
 * etcd rejects a transaction that puts and deletes the same key.
 *
 * @param namespace the namespace of the transaction's ranges
 */
record DeletedRanges(GuardKeys guards, Namespace namespace) {

    /** Returns the transaction with each delete range trimmed, or split in two, to exclude the guard keys. */
    Txn without(Txn txn) {
        return isAffected(txn)
                ? Txn.when(txn.conditions().toArray(Condition[]::new))
                        .then(split(txn.thenBranch()))
                        .otherwise(split(txn.otherwiseBranch()))
                : txn;
    }

    private boolean isAffected(Txn txn) {
        return Stream.concat(txn.thenBranch().stream(), txn.otherwiseBranch().stream())
                .anyMatch(operation -> operation instanceof Delete delete
                        ? parts(delete).size() != 1 || !parts(delete).get(0).equals(delete)
                        : operation instanceof Txn inner && isAffected(inner));
    }

    private Operation[] split(List<Operation> branch) {
        return branch.stream().flatMap(this::split).toArray(Operation[]::new);
    }

    private Stream<? extends Operation> split(Operation operation) {
        if (operation instanceof Delete delete) {
            return parts(delete).stream();
        }
        return Stream.of(operation instanceof Txn inner ? without(inner) : operation);
    }

    private List<Delete> parts(Delete delete) {
        KeyRange range = delete.range();
        if (guards.areAll(range, namespace)) {
            throw new IllegalArgumentException(delete + " would delete the guard keys that exactly-once writes rely on."
                    + " To delete them, use kv() without exactlyOnce()");
        }
        Optional<KeyRange> inside = guards.within(range, namespace);
        return inside.map(keys -> GuardKeys.around(range, keys).stream()
                        .map(Delete::range)
                        .map(part -> delete.returnsPrevious() ? part.returnPrevious() : part)
                        .toList())
                .orElseGet(() -> List.of(delete));
    }

    /** Merges the results of split deletions, so that the result matches the caller's original transaction. */
    Txn.Result merge(Txn txn, Txn.Result result) {
        if (!isAffected(txn)) {
            return result;
        }
        List<OperationResult> merged = new ArrayList<>();
        int next = 0;
        for (Operation operation : result.succeeded() ? txn.thenBranch() : txn.otherwiseBranch()) {
            if (result.results().isEmpty()) {
                break;
            }
            OperationResult first = result.results().get(next++);
            if (operation instanceof Delete delete && parts(delete).size() == 2) {
                merged.add(sum(
                        (Delete.Result) first, (Delete.Result) result.results().get(next++)));
            } else if (operation instanceof Txn inner) {
                merged.add(merge(inner, (Txn.Result) first));
            } else {
                merged.add(first);
            }
        }
        return new Txn.Result(result.header(), result.succeeded(), merged);
    }

    private static Delete.Result sum(Delete.Result one, Delete.Result other) {
        List<KeyValue> previous = new ArrayList<>(one.previous());
        previous.addAll(other.previous());
        return new Delete.Result(one.header(), one.deleted() + other.deleted(), previous);
    }
}
