package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.internal.v3.lease.LeaseHandle;
import dev.pinwheel.etcd.internal.v3.lease.LeaseServices;
import dev.pinwheel.etcd.v3.AsyncEtcdClient.AsyncLeases;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lease.Leases.Registration;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The asynchronous API for leases. Thread-safe. */
public record FutureLeases(LeaseServices services, Calls calls, String namespace) implements AsyncLeases {

    @Override
    public CompletableFuture<Registration> register(Put put, Duration ttl) {
        return calls.observeFuture(
                V3Names.LEASE_REGISTER,
                put,
                on -> on.start(RegistrationHandle.register(services, on, namespace, put, ttl)));
    }

    @Override
    public CompletableFuture<Lease> grant(Duration ttl) {
        return calls.observeFuture(
                V3Names.LEASE_GRANT, "grant a lease", on -> on.start(LeaseHandle.grant(services, on, ttl)));
    }

    @Override
    public String toString() {
        return ViewText.of(AsyncLeases.class, calls, namespace);
    }
}
