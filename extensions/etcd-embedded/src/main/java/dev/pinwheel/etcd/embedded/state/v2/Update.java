package dev.pinwheel.etcd.embedded.state.v2;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.time.Instant;
import java.util.Optional;

/** Updates a file, or a directory's expiration. If {@code value} is absent, only refreshes the TTL. */
public record Update(Key key, Optional<Bytes> value, Optional<Instant> expiration) implements Operation {

    @Override
    public Change applyTo(Tree tree, Moment moment) throws KeysException {
        if (key.isRoot()) {
            throw KeysException.rootIsReadOnly();
        }
        TreeEntry entry = tree.find(key);
        Node previous = entry.snapshot(moment.now());
        if (entry instanceof FileEntry file) {
            file.write(value.orElse(file.value()), moment.nextIndex());
        } else if (!value.orElse(Bytes.EMPTY).isEmpty()) {
            throw KeysException.of(KeysErrorCode.NOT_A_FILE, key);
        }
        tree.schedule(entry, expiration);
        Event event = Event.changed(Action.UPDATE, entry.snapshotAt(moment), previous);
        return value.isPresent() ? Change.changed(event) : new Change.Refreshed(event);
    }

    @Override
    public OperationCounters counters() {
        return new OperationCounters(
                Counter.UPDATE_SUCCESS, Counter.UPDATE_FAIL, KeysErrorCode.ROOT_IS_READ_ONLY, KeysErrorCode.NOT_A_FILE);
    }
}
