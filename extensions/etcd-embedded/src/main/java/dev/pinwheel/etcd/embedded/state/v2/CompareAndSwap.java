package dev.pinwheel.etcd.embedded.state.v2;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.time.Instant;
import java.util.Optional;

/** Updates a file if the comparison succeeds. If {@code value} is absent, only refreshes the TTL. */
public record CompareAndSwap(Key key, Comparison comparison, Optional<Bytes> value, Optional<Instant> expiration)
        implements Operation {

    @Override
    public Change applyTo(Tree tree, Moment moment) throws KeysException {
        if (key.isRoot()) {
            throw KeysException.rootIsReadOnly();
        }
        FileEntry file = comparison.require(tree, key);
        Node previous = file.snapshot(moment.now());
        file.write(value.orElse(file.value()), moment.nextIndex());
        tree.schedule(file, expiration);
        Event event = Event.changed(Action.COMPARE_AND_SWAP, file.snapshot(moment.now()), previous);
        return value.isPresent() ? Change.changed(event) : new Change.Refreshed(event);
    }

    @Override
    public OperationCounters counters() {
        return new OperationCounters(
                Counter.COMPARE_AND_SWAP_SUCCESS, Counter.COMPARE_AND_SWAP_FAIL, KeysErrorCode.ROOT_IS_READ_ONLY);
    }
}
