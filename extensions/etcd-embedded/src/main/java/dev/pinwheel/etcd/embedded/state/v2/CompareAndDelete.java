package dev.pinwheel.etcd.embedded.state.v2;

/** Deletes a file if the comparison succeeds. */
public record CompareAndDelete(Key key, Comparison comparison) implements Operation {

    @Override
    public Change applyTo(Tree tree, Moment moment) throws KeysException {
        FileEntry file = comparison.require(tree, key);
        Node previous = file.snapshot(moment.now());
        tree.remove(file);
        Event event = Event.changed(Action.COMPARE_AND_DELETE, file.removedAt(moment.nextIndex()), previous);
        return new Change.Changed(event, file.keys());
    }

    @Override
    public OperationCounters counters() {
        return new OperationCounters(
                Counter.COMPARE_AND_DELETE_SUCCESS,
                Counter.COMPARE_AND_DELETE_FAIL,
                KeysErrorCode.NOT_A_FILE,
                KeysErrorCode.COMPARE_FAILED);
    }
}
