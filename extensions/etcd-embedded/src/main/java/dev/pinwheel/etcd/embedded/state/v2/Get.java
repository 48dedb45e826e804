package dev.pinwheel.etcd.embedded.state.v2;

/**
 * Reads a node.
 *
 * @param quorum whether this is a quorum read
 */
public record Get(Key key, boolean recursive, boolean sorted, boolean quorum) implements Operation {

    @Override
    public Change applyTo(Tree tree, Moment moment) throws KeysException {
        TreeEntry entry = tree.find(key);
        return new Change.Read(Event.get(
                entry instanceof DirectoryEntry directory
                        ? directory.listing(moment.now(), recursive, sorted)
                        : entry.snapshot(moment.now())));
    }

    @Override
    public OperationCounters counters() {
        return new OperationCounters(Counter.GETS_SUCCESS, Counter.GETS_FAIL);
    }
}
