package dev.pinwheel.etcd.embedded.state.v2;

/** Deletes a node. */
public record Delete(Key key, Extent extent) implements Operation {

    /** What a request may delete. Each extent includes the previous ones. */
    public enum Extent {
        FILE,
        EMPTY_DIRECTORY,
        TREE
    }

    @Override
    public Change applyTo(Tree tree, Moment moment) throws KeysException {
        if (key.isRoot()) {
            throw KeysException.rootIsReadOnly();
        }
        TreeEntry entry = tree.find(key);
        if (entry instanceof DirectoryEntry directory) {
            requireRemovable(directory);
        }
        Node previous = entry.snapshot(moment.now());
        tree.remove(entry);
        Event event = Event.changed(Action.DELETE, entry.removedAt(moment.nextIndex()), previous);
        return new Change.Changed(event, entry.keys());
    }

    @Override
    public OperationCounters counters() {
        return new OperationCounters(Counter.DELETE_SUCCESS, Counter.DELETE_FAIL, KeysErrorCode.ROOT_IS_READ_ONLY);
    }

    private void requireRemovable(DirectoryEntry directory) throws KeysException {
        if (extent == Extent.FILE) {
            throw KeysException.of(KeysErrorCode.NOT_A_FILE, key);
        }
        if (extent == Extent.EMPTY_DIRECTORY && !directory.children().isEmpty()) {
            throw KeysException.of(KeysErrorCode.DIRECTORY_NOT_EMPTY, key);
        }
    }
}
