package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.v3.lease.LeaseManager;
import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;
import dev.pinwheel.etcd.internal.v3.session.KeyRequests.Answer;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The {@link KeyHost} for a registration that is not part of a session, and so has its own lease. Thread-safe. */
record StandaloneKeyHost(LeaseManager leases, Calls calls, KeyRequests requests, Duration ttl) implements KeyHost {

    @Override
    public boolean isShared() {
        return false;
    }

    @Override
    public CompletableFuture<ManagedLease> lease(Optional<Calls> caller) {
        return leases.grant(caller.orElse(calls), ttl);
    }

    @Override
    public CompletableFuture<Answer> write(KeyState state, Put put, ManagedLease lease, Optional<Calls> caller) {
        return caller.orElse(calls).startInBackground(requests.commit(state.write(put)));
    }

    @Override
    public CompletableFuture<Answer> read() {
        return calls.startInBackground(requests.read());
    }

    @Override
    public void discard(ManagedLease lease) {
        leases.discard(lease);
    }

    /**
     * Leaves the key in place until the lease expires. Revoking the lease would delete the key, losing both the old
     * value and the new one.
     */
    @Override
    public void letExpire(ManagedLease lease) {
        leases.letExpire(lease);
    }

    /**
     * Deletes the key by revoking its lease. etcd then rejects any delayed write, because the write refers to that
     * lease.
     */
    @Override
    public CompletableFuture<Boolean> release(Optional<ManagedLease> lease, KeyState state, boolean mayArriveLate) {
        return lease.isEmpty()
                ? CompletableFuture.completedFuture(true)
                : leases.end(lease.get(), calls).thenApply(_ -> true);
    }
}
