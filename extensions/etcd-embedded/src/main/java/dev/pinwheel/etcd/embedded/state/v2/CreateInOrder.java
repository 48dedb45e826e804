package dev.pinwheel.etcd.embedded.state.v2;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.time.Instant;
import java.util.Optional;

/** Creates a node in a directory, named after the next index so that names sort in creation order. */
public record CreateInOrder(Key directory, NodeKind kind, Bytes value, Optional<Instant> expiration)
        implements Operation {
    private static final int NAME_LENGTH = 20;

    @Override
    public Change applyTo(Tree tree, Moment moment) throws KeysException {
        String number = Long.toString(moment.nextIndex());
        Key key = directory.child("0".repeat(NAME_LENGTH - number.length()) + number);
        return new Create(key, kind, value, expiration).applyTo(tree, moment);
    }

    @Override
    public OperationCounters counters() {
        return new OperationCounters(Counter.CREATE_SUCCESS, Counter.CREATE_FAIL);
    }
}
