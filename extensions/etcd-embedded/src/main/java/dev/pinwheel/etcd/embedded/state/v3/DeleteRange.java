package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Deletes a key or a range of keys.
 *
 * @param rangeEnd as in {@link Range}
 * @param wantsPrevious whether the result includes the deleted keys
 */
public record DeleteRange(Bytes key, Bytes rangeEnd, boolean wantsPrevious)
        implements TxnOperation<DeleteRangeResult>, Step<DeleteRangeResult> {

    @Override
    public void validate(EtcdVersion version) throws RequestException {
        if (key.isEmpty()) {
            throw new RequestException(RequestError.KEY_MISSING);
        }
    }

    @Override
    public Step<DeleteRangeResult> prepare(Store store) {
        return this;
    }

    @Override
    public void check(Store store) {
        // Always succeeds.
    }

    @Override
    public DeleteRangeResult run(Store store) {
        List<KeyValue> deleted = new ArrayList<>();
        for (Revisions revisions : store.keys().in(key, rangeEnd)) {
            Optional<KeyValue> current = revisions.current();
            if (current.isPresent()) {
                store.add(revisions, KeyValue.deletion(current.get().key(), store.nextRevision()));
                deleted.add(current.get());
            }
        }
        return new DeleteRangeResult(
                store.visibleRevision(), deleted.size(), wantsPrevious ? List.copyOf(deleted) : List.of());
    }
}
