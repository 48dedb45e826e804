package dev.pinwheel.etcd.embedded.state.v2;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.time.Instant;
import java.util.Optional;

/** Creates a node that must not exist. Without an expiration, it is permanent. */
public record Create(Key key, NodeKind kind, Bytes value, Optional<Instant> expiration) implements Operation {

    @Override
    public Change applyTo(Tree tree, Moment moment) throws KeysException {
        if (key.isRoot()) {
            throw KeysException.rootIsReadOnly();
        }
        if (tree.lookUp(key).isPresent()) {
            throw KeysException.of(KeysErrorCode.KEY_ALREADY_EXISTS, key);
        }
        return Change.changed(Event.added(Action.CREATE, kind.create(tree, key, value, expiration, moment)));
    }

    @Override
    public OperationCounters counters() {
        return new OperationCounters(Counter.CREATE_SUCCESS, Counter.CREATE_FAIL);
    }
}
