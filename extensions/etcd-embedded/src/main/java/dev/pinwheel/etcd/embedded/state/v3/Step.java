package dev.pinwheel.etcd.embedded.state.v3;

/** A transaction operation that is ready to run: any comparisons in it have already been evaluated. */
interface Step<R extends TxnOperationResult> {

    /** Throws if the store cannot execute this step. */
    void check(Store store) throws RequestException;

    /** Executes this step as part of the current transaction. It cannot fail once {@link #check} has passed. */
    R run(Store store);
}
