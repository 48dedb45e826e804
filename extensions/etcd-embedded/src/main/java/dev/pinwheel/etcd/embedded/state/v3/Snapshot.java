package dev.pinwheel.etcd.embedded.state.v3;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Copies the content of a member's store. */
public record Snapshot() implements StoreRequest<Snapshot.Content> {

    /**
     * The content of a store.
     *
     * @param changes the revisions of all keys, from old to new
     * @param compactRevision as in {@link HashResult}
     */
    public record Content(List<KeyValue> changes, List<Lease> leases, long compactRevision) {}

    @Override
    public boolean isSerializable() {
        return true;
    }

    @Override
    public boolean isWrite() {
        return false;
    }

    @Override
    public Content applyTo(Store store) {
        List<KeyValue> changes = new ArrayList<>();
        store.keys().forEach(revisions -> revisions.all().forEach(changes::add));
        changes.sort(Comparator.comparingLong(KeyValue::modRevision));
        return new Content(changes, store.leases(), store.compacted());
    }
}
