package dev.pinwheel.etcd.embedded.state.v2;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.time.Instant;
import java.util.Optional;

/** Creates or replaces a node. If {@code value} is absent, this is a TTL refresh that keeps the existing value. */
public record Set(Key key, NodeKind kind, Optional<Bytes> value, Optional<Instant> expiration) implements Operation {

    @Override
    public Change applyTo(Tree tree, Moment moment) throws KeysException {
        if (key.isRoot()) {
            throw KeysException.rootIsReadOnly();
        }
        Optional<TreeEntry> existing = value.isPresent() ? tree.lookUp(key) : Optional.of(tree.find(key));
        if (existing.isEmpty()) {
            Bytes given = value.orElse(Bytes.EMPTY);
            return Change.changed(Event.added(Action.SET, kind.create(tree, key, given, expiration, moment)));
        }
        if (existing.get() instanceof FileEntry file) {
            return replace(file, tree, moment);
        }
        throw KeysException.of(KeysErrorCode.NOT_A_FILE, key);
    }

    @Override
    public OperationCounters counters() {
        return new OperationCounters(Counter.SETS_SUCCESS, Counter.SETS_FAIL);
    }

    private Change replace(FileEntry file, Tree tree, Moment moment) throws KeysException {
        Node previous = file.snapshot(moment.now());
        tree.remove(file);
        Node added = kind.create(tree, key, value.orElse(file.value()), expiration, moment);
        Event event = Event.changed(Action.SET, added, previous);
        return value.isPresent() ? Change.changed(event) : new Change.Refreshed(event);
    }
}
