package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.v3.hold.HeldPlace;
import dev.pinwheel.etcd.internal.v3.hold.Queues;
import dev.pinwheel.etcd.internal.v3.lease.Ttl;
import dev.pinwheel.etcd.v3.AsyncEtcdClient.AsyncLocks;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The asynchronous lock API. Thread-safe. */
public record FutureLocks(Queues queues, Duration ttl) implements AsyncLocks {

    @Override
    public AsyncLocks withTtl(Duration other) {
        return new FutureLocks(queues, Ttl.require(other));
    }

    @Override
    public CompletableFuture<Lock> acquire(String name) {
        return queues.start(LockRules.of(name), ttl, Optional.empty(), HeldPlace::asLock, Optional::orElseThrow);
    }

    @Override
    public CompletableFuture<Optional<Lock>> tryAcquire(String name, Duration atMost) {
        return queues.start(
                LockRules.of(name), ttl, Optional.of(atMost), HeldPlace::asLock, held -> held.map(lock -> lock));
    }

    @Override
    public String toString() {
        return ViewText.of(AsyncLocks.class, queues.calls(), queues.namespace());
    }
}
