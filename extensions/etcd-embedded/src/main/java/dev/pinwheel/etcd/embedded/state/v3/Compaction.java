package dev.pinwheel.etcd.embedded.state.v3;

/**
 * Discards the key versions that were overwritten or deleted before {@code revision}. The result is the compacted
 * revision.
 */
public record Compaction(long revision) implements StoreRequest<Long> {

    @Override
    public Long applyTo(Store store) throws RequestException {
        if (revision <= Math.max(0, store.compacted())) {
            throw new RequestException(RequestError.COMPACTED);
        }
        if (revision > store.revision()) {
            throw new RequestException(RequestError.FUTURE_REVISION);
        }
        store.compact(revision);
        return revision;
    }
}
