package dev.pinwheel.etcd.embedded.state.v3;

import java.util.List;

/**
 * The result of a {@link Transaction}.
 *
 * @param succeeded whether all comparisons were true
 * @param results the results of the operations in the chosen branch
 */
public record TransactionResult(long revision, boolean succeeded, List<TxnOperationResult> results)
        implements TxnOperationResult {}
