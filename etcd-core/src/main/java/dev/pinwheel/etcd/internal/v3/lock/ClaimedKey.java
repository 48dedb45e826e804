package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.internal.v3.hold.HeldLock;
import dev.pinwheel.etcd.internal.v3.hold.Hold;
import dev.pinwheel.etcd.internal.v3.lease.LeaseServices;
import dev.pinwheel.etcd.provider.RecipeSupport;
import java.util.concurrent.CompletableFuture;

/** One of several keys of a lease as a lock, such as a shard. Its owner watches and deletes the key. Thread-safe. */
final class ClaimedKey extends HeldLock implements RecipeSupport.Claim {
    ClaimedKey(LeaseServices services, Hold hold) {
        super(services, hold, () -> true);
    }

    @Override
    public CompletableFuture<?> loss() {
        return hold().notice();
    }

    @Override
    public void lose() {
        hold().lose(Hold.GONE);
    }

    @Override
    public void close() {
        discard();
    }
}
