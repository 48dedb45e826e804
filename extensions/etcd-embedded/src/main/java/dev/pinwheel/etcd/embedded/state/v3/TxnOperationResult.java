package dev.pinwheel.etcd.embedded.state.v3;

/** The result of a {@link TxnOperation}. */
public sealed interface TxnOperationResult permits RangeResult, PutResult, DeleteRangeResult, TransactionResult {

    /** Returns the revision of the store after the operation, for the header of the response. */
    long revision();
}
