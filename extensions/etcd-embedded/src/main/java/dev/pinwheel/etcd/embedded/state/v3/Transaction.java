package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Executes one of two lists of operations atomically, in a single revision.
 *
 * @param success the operations to run if all comparisons are true
 * @param failure the operations to run otherwise
 */
public record Transaction(List<Comparison> comparisons, List<TxnOperation<?>> success, List<TxnOperation<?>> failure)
        implements TxnOperation<TransactionResult> {
    private static final int MAX_OPERATIONS = 128;

    @Override
    public void validate(EtcdVersion version) throws RequestException {
        validate(version, MAX_OPERATIONS);
        ChangedKeys.check(success);
        ChangedKeys.check(failure);
    }

    /** Like etcd, treats a nested transaction as a write. */
    @Override
    public boolean isWrite() {
        return !operations().allMatch(Range.class::isInstance);
    }

    @Override
    public boolean isSerializable() {
        return operations().allMatch(operation -> operation instanceof Range range && range.isSerializable());
    }

    @Override
    public Step<TransactionResult> prepare(Store store) {
        boolean succeeded = comparisons.stream().allMatch(comparison -> comparison.holds(store));
        List<Step<?>> steps = new ArrayList<>();
        for (TxnOperation<?> operation : succeeded ? success : failure) {
            steps.add(operation.prepare(store));
        }
        return new Branch(succeeded, steps);
    }

    private void validate(EtcdVersion version, int maxOperations) throws RequestException {
        int size = Math.max(comparisons.size(), Math.max(success.size(), failure.size()));
        if (size > maxOperations) {
            throw new RequestException(RequestError.TOO_MANY_OPERATIONS);
        }
        if (comparisons.stream().anyMatch(comparison -> comparison.key().isEmpty())) {
            throw new RequestException(RequestError.KEY_MISSING);
        }
        for (TxnOperation<?> operation : operations().toList()) {
            if (operation instanceof Transaction nested) {
                // A nested transaction gets only the remainder of its parent's operation limit.
                nested.validate(version, maxOperations - size);
            } else {
                operation.validate(version);
            }
        }
    }

    private Stream<TxnOperation<?>> operations() {
        return Stream.concat(success.stream(), failure.stream());
    }

    private record Branch(boolean succeeded, List<Step<?>> steps) implements Step<TransactionResult> {

        @Override
        public void check(Store store) throws RequestException {
            boolean startsWithPuts = !store.version().isAtLeast(EtcdVersion.V3_6);
            List<Step<?>> inOrder = withoutBranches()
                    .sorted(Comparator.comparing(step -> startsWithPuts && !(step instanceof Put)))
                    .toList();
            for (Step<?> step : inOrder) {
                step.check(store);
            }
        }

        private Stream<Step<?>> withoutBranches() {
            return steps.stream()
                    .flatMap(step -> step instanceof Branch nested ? nested.withoutBranches() : Stream.of(step));
        }

        @Override
        public TransactionResult run(Store store) {
            List<TxnOperationResult> results = new ArrayList<>();
            for (Step<?> step : steps) {
                results.add(step.run(store));
            }
            return new TransactionResult(store.visibleRevision(), succeeded, List.copyOf(results));
        }
    }
}
