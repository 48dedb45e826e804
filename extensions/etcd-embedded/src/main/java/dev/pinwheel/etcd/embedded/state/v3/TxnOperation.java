package dev.pinwheel.etcd.embedded.state.v3;

/** A request that can be a part of a transaction. */
public sealed interface TxnOperation<R extends TxnOperationResult> extends StoreRequest<R>
        permits Range, Put, DeleteRange, Transaction {

    /** Evaluates any comparisons against the store as it was before the transaction, and returns the step to run. */
    Step<R> prepare(Store store);

    @Override
    default R applyTo(Store store) throws RequestException {
        Step<R> step = prepare(store);
        step.check(store);
        R result = step.run(store);
        store.commit();
        return result;
    }
}
