package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.engine.BackgroundWork;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.failover.Probe;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.internal.v3.WorkFailures;
import dev.pinwheel.etcd.internal.v3.lease.LeaseHandle;
import dev.pinwheel.etcd.internal.v3.lease.LeaseOperations;
import dev.pinwheel.etcd.internal.v3.lease.LeaseServices;
import dev.pinwheel.etcd.internal.v3.lease.LeaseTiming;
import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;
import dev.pinwheel.etcd.internal.v3.wire.Namespace;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lease.Leases;
import dev.pinwheel.etcd.v3.lease.Leases.Registration;
import dev.pinwheel.etcd.v3.lease.Leases.TimeToLive;
import dev.pinwheel.etcd.v3.lease.Leases.Times;
import dev.pinwheel.etcd.v3.lease.Session;
import java.time.Duration;
import java.util.List;

/** The blocking API for leases. Thread-safe. */
public record BlockingLeases(LeaseServices services, Calls calls, String namespace) implements Leases {

    @Override
    public Registration register(Put put, Duration ttl) {
        return calls.observe(
                V3Names.LEASE_REGISTER,
                put,
                on -> on.await(RegistrationHandle.register(services, on, namespace, put, ttl)));
    }

    @Override
    public Session openSession(Duration ttl) {
        return calls.observe(
                V3Names.LEASE_GRANT,
                "open a session",
                on -> on.await(SessionHandle.open(services, calls, on, namespace, ttl)));
    }

    @Override
    public Lease grant(Duration ttl) {
        return calls.observe(
                V3Names.LEASE_GRANT, "grant a lease", on -> on.await(LeaseHandle.grant(services, on, ttl)));
    }

    @Override
    public Lease keepAlive(long id) {
        ManagedLease lease = services.leases().takeOver(id, () -> renewOnce(id));
        return LeaseHandle.takenOver(services, calls, lease);
    }

    @Override
    public long grantOnce(Duration ttl) {
        return calls.observe(
                V3Names.LEASE_GRANT,
                "grant a lease",
                on -> on.await(services.leases().grantOnce(on, ttl)));
    }

    @Override
    public void renew(long id) {
        renewOnce(id);
    }

    private LeaseTiming renewOnce(long id) {
        String what = "renewal of " + LeaseOperations.name(id);
        return calls.observe(V3Names.LEASE_RENEW, what, on -> {
            try {
                return on.await(
                        BackgroundWork.bounded(what, () -> services.leases().renewOnce(on, id)));
            } catch (EtcdException failure) {
                // Unless etcd rejected the renewal, the outcome is unknown: it may have arrived before the stream
                // failed.
                throw failure instanceof RefusedException ? failure : WorkFailures.unknown(failure);
            }
        });
    }

    @Override
    public void revoke(long id) {
        calls.observeAction(V3Names.LEASE_REVOKE, "revoke " + LeaseOperations.name(id), on -> {
            boolean existed;
            try {
                existed = on.await(LeaseOperations.revoke(id));
            } catch (EtcdException failure) {
                if (WorkFailures.mayBeApplied(failure)) {
                    services.leases().onRevoked(id);
                }
                throw failure;
            }
            services.leases().onRevoked(id);
            if (!existed) {
                throw LeaseOperations.missing(id);
            }
        });
    }

    @Override
    public TimeToLive timeToLive(long id) {
        return calls.observe(V3Names.LEASE_TIME_TO_LIVE, LeaseOperations.timeToLive(id, Namespace.of(namespace)));
    }

    @Override
    public Times times(long id) {
        return calls.observe(V3Names.LEASE_TIME_TO_LIVE, LeaseOperations.times(id));
    }

    @Override
    public List<Long> list() {
        String subject = "list leases";
        Request probe = calls.context().protocol().probe(Probe.QUORUM);
        return calls.observe(V3Names.LEASE_LIST, subject, on -> on.await(LeaseOperations.list(probe, subject)));
    }

    @Override
    public String toString() {
        return ViewText.of(Leases.class, calls, namespace);
    }
}
