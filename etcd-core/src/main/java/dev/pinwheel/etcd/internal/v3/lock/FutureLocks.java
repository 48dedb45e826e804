package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.observe.ObservedCall;
import dev.pinwheel.etcd.internal.v3.hold.LockServices;
import dev.pinwheel.etcd.internal.v3.hold.Queues;
import dev.pinwheel.etcd.internal.v3.lease.Ttl;
import dev.pinwheel.etcd.v3.AsyncEtcdClient.AsyncLocks;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The API for locks with futures. Thread-safe. */
public record FutureLocks(Queues queues, Duration ttl) implements AsyncLocks {

    /** Uses these calls for each step. */
    public FutureLocks(LockServices services, Calls calls, String namespace) {
        this(Queues.of(services, calls, namespace), Ttl.DEFAULT);
    }

    @Override
    public AsyncLocks withTtl(Duration other) {
        return new FutureLocks(queues, Ttl.require(other));
    }

    @Override
    public CompletableFuture<Lock> acquire(String name) {
        LockRules rules = LockRules.of(name);
        return queues.calls()
                .observeFuture(
                        ObservedCall.ACQUIRE,
                        rules,
                        on -> on.start(queues.with(on).acquire(rules, ttl)));
    }

    @Override
    public CompletableFuture<Optional<Lock>> tryAcquire(String name, Duration atMost) {
        LockRules rules = LockRules.of(name);
        return queues.calls()
                .observeFuture(
                        ObservedCall.ACQUIRE,
                        rules,
                        on -> on.start(queues.with(on).tryAcquire(rules, ttl, atMost)));
    }
}
