package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.List;

/** Revokes a lease and deletes its keys in a single revision. The result is the number of deleted keys. */
public record LeaseRevocation(long id) implements StoreRequest<Integer> {

    @Override
    public Integer applyTo(Store store) throws RequestException {
        if (store.lease(id).isEmpty()) {
            throw new RequestException(RequestError.LEASE_NOT_FOUND);
        }
        List<Bytes> keys = store.keysOf(id);
        for (Bytes key : keys) {
            store.add(store.keys().revisionsOf(key), KeyValue.deletion(key, store.nextRevision()));
        }
        store.removeLease(id);
        store.commit();
        return keys.size();
    }
}
