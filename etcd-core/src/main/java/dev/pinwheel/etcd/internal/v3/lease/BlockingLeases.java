package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.engine.BackgroundWork;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.v3.wire.Namespace;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lease.Leases;
import java.time.Duration;
import java.util.List;

/** The blocking API for leases. Thread-safe. */
public record BlockingLeases(LeaseServices services, Calls calls, String namespace) implements Leases {

    @Override
    public Registration register(Put put, Duration ttl) {
        return calls.await(HeldRegistration.register(services, KeptKey.of(services, calls, namespace, put, ttl)));
    }

    @Override
    public Lease grant(Duration ttl) {
        return calls.await(HeldLease.grant(services, calls, ttl));
    }

    @Override
    public Lease keepAlive(long id) {
        KeptLease lease = services.leases().keep(id, renewOnce(id));
        return new HeldLease(services, calls, lease, new Throwable("kept alive from here"));
    }

    @Override
    public long grantOnce(Duration ttl) {
        return calls.await(BackgroundWork.of(
                "the grant of a lease", () -> services.leases().grantOnce(calls, ttl), Outcome.NOT_APPLIED));
    }

    @Override
    public void renew(long id) {
        renewOnce(id);
    }

    private LeaseTiming renewOnce(long id) {
        return calls.await(BackgroundWork.bounded(
                "the renewal of " + LeaseOperations.name(id),
                () -> services.leases().renewOnce(calls, id)));
    }

    @Override
    public void revoke(long id) {
        if (!calls.await(LeaseOperations.revoke(id))) {
            throw LeaseOperations.missing(id);
        }
    }

    @Override
    public TimeToLive timeToLive(long id) {
        return calls.await(LeaseOperations.timeToLive(id, Namespace.of(namespace)));
    }

    @Override
    public Times times(long id) {
        return calls.await(LeaseOperations.times(id));
    }

    @Override
    public List<Long> list() {
        return calls.await(LeaseOperations.list());
    }
}
