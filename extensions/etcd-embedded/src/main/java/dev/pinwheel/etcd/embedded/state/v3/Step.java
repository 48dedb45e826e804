package dev.pinwheel.etcd.embedded.state.v3;

/** An operation whose comparisons are decided. */
interface Step<R extends TxnOperationResult> {

    /** Refuses a step that the store cannot execute. */
    void check(Store store) throws RequestException;

    /** Executes this step, which always succeeds, as a part of the current transaction. */
    R run(Store store);
}
