package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import java.util.Optional;

/**
 * Writes a key.
 *
 * @param lease 0 for none
 * @param wantsPrevious whether the result includes the previous revision of the key
 * @param keepsValue whether the key keeps its value
 * @param keepsLease whether the key keeps its lease
 */
public record Put(Bytes key, Bytes value, long lease, boolean wantsPrevious, boolean keepsValue, boolean keepsLease)
        implements TxnOperation<PutResult>, Step<PutResult> {

    /** Writes a key without a lease. */
    public static Put of(Bytes key, Bytes value) {
        return new Put(key, value, 0, false, false, false);
    }

    @Override
    public void validate(EtcdVersion version) throws RequestException {
        if (key.isEmpty()) {
            throw new RequestException(RequestError.KEY_MISSING);
        }
        if (keepsValue && !value.isEmpty()) {
            throw new RequestException(RequestError.VALUE_PROVIDED);
        }
        if (keepsLease && lease != 0) {
            throw new RequestException(RequestError.LEASE_PROVIDED);
        }
    }

    @Override
    public PutResult applyTo(Store store) throws RequestException {
        // A standalone put checks the lease before the key. Inside a transaction, etcd 3.6 and earlier check the key
        // first.
        requireLease(store);
        return TxnOperation.super.applyTo(store);
    }

    @Override
    public Step<PutResult> prepare(Store store) {
        return this;
    }

    @Override
    public void check(Store store) throws RequestException {
        if (store.version().isAtLeast(EtcdVersion.V3_7)) {
            requireLease(store);
        }
        if ((keepsValue || keepsLease) && store.keys().at(key, store.revision()).isEmpty()) {
            throw new RequestException(RequestError.KEY_NOT_FOUND);
        }
        requireLease(store);
    }

    @Override
    public PutResult run(Store store) {
        Revisions revisions = store.keys().revisionsOf(key);
        Optional<KeyValue> previous = revisions.current();
        long revision = store.nextRevision();
        store.add(
                revisions,
                new KeyValue(
                        // Reuse the previous revision's key object to save memory.
                        previous.map(KeyValue::key).orElse(key),
                        keepsValue ? previous.map(KeyValue::value).orElse(value) : value,
                        previous.map(KeyValue::createRevision).orElse(revision),
                        revision,
                        previous.map(KeyValue::version).orElse(0L) + 1,
                        keepsLease ? previous.map(KeyValue::lease).orElse(0L) : lease));
        return new PutResult(revision, wantsPrevious ? previous : Optional.empty());
    }

    private void requireLease(Store store) throws RequestException {
        if (lease != 0 && store.lease(lease).isEmpty()) {
            throw new RequestException(RequestError.LEASE_NOT_FOUND);
        }
    }
}
