package dev.pinwheel.etcd.embedded.state.v2;

/** The result of an operation. */
public sealed interface OperationResult {

    /** The operation succeeded, and the store now has this index. */
    record Done(Event event, long index) implements OperationResult {}

    /** The operation changed nothing. */
    record Refused(KeysError error) implements OperationResult {}
}
