package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.version.EtcdVersion;

/**
 * Computes a hash of all keys and their revisions, for comparing members.
 *
 * @param revision the last revision to include; 0 means the current revision, and a negative value includes nothing
 */
public record Hash(long revision) implements StoreRequest<HashResult> {

    @Override
    public boolean isSerializable() {
        return true;
    }

    @Override
    public boolean isWrite() {
        return false;
    }

    @Override
    public HashResult applyTo(Store store) throws RequestException {
        long last = revision == 0 ? store.revision() : revision;
        if (last > store.revision()) {
            throw new RequestException(RequestError.FUTURE_REVISION);
        }
        long oldest = store.version().isAtLeast(EtcdVersion.V3_5) ? store.compacted() : store.compacted() + 1;
        if (revision > 0 && revision < oldest) {
            throw new RequestException(RequestError.COMPACTED);
        }
        return new HashResult(store.keys().hash(last), store.compacted(), last);
    }
}
