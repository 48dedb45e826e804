package dev.pinwheel.etcd.embedded.state.v3;

import java.util.concurrent.ThreadLocalRandom;

/**
 * Creates a lease.
 *
 * @param id 0 to let the server choose
 * @param ttl in seconds; raised to the store's minimum TTL if it is lower
 */
public record LeaseGrant(long id, long ttl) implements StoreRequest<Lease> {

    private static final long MAX_TTL = 9_000_000_000L;

    @Override
    public StoreRequest<Lease> withChosenValues() {
        return id == 0 ? new LeaseGrant(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE), ttl) : this;
    }

    @Override
    public Lease applyTo(Store store) throws RequestException {
        if (ttl > MAX_TTL) {
            throw new RequestException(RequestError.LEASE_TTL_TOO_LARGE);
        }
        if (store.lease(id).isPresent()) {
            throw new RequestException(RequestError.LEASE_EXISTS);
        }
        return store.grant(id, ttl);
    }
}
