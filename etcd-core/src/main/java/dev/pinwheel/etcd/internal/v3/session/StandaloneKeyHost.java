package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.v3.lease.KeptLease;
import dev.pinwheel.etcd.internal.v3.lease.KeptLeases;
import dev.pinwheel.etcd.internal.v3.session.KeyWrites.Answer;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The host of a registration that has its leases to itself. Thread-safe. */
record StandaloneKeyHost(KeptLeases leases, Calls calls, KeyWrites writes, Duration ttl) implements KeyHost {

    @Override
    public boolean isShared() {
        return false;
    }

    @Override
    public CompletableFuture<KeptLease> lease(Optional<Calls> caller) {
        return leases.grant(caller.orElse(calls), ttl);
    }

    @Override
    public CompletableFuture<Answer> write(KeyState state, Put put, KeptLease lease, Optional<Calls> caller) {
        return caller.orElse(calls).startInBackground(writes.commit(state.write(put)));
    }

    @Override
    public CompletableFuture<Answer> read() {
        return calls.startInBackground(writes.read());
    }

    @Override
    public void discard(KeptLease lease) {
        leases.discard(lease);
    }

    /**
     * Keeps the key until the lease expires. A revocation would delete it, and leave neither the old nor the new value.
     */
    @Override
    public void letExpire(KeptLease lease) {
        leases.letExpire(lease);
    }

    /** A write that is under way needs the lease, so it cannot outlast the revocation. */
    @Override
    public CompletableFuture<Boolean> release(@Nullable KeptLease lease, KeyState state, boolean mayArriveLate) {
        return lease == null
                ? CompletableFuture.completedFuture(true)
                : leases.end(lease, calls).thenApply(isGone -> true);
    }
}
