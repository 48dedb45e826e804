package dev.pinwheel.etcd.embedded.state.v2;

/** A client request to the v2 store. */
public sealed interface Operation
        permits Get, Set, Create, CreateInOrder, Update, CompareAndSwap, CompareAndDelete, Delete {

    /** Applies this operation. Does not change the tree if it throws an exception. */
    Change applyTo(Tree tree, Moment moment) throws KeysException;

    /** Returns the counters of this kind of operation. */
    OperationCounters counters();
}
