package dev.pinwheel.etcd.internal.v3.session;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.engine.BackgroundWork;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.internal.v3.lease.LeaseServices;
import dev.pinwheel.etcd.internal.v3.lease.Ttl;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Leases.Registration;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The application's handle to a registration. Thread-safe. */
final class RegistrationHandle implements Registration {
    private final ManagedKey key;
    private final Runnable whenClosed;

    @SuppressWarnings("UnusedVariable") // Keeps the session reachable, so that it is not reported as a leak.
    private final @Nullable SessionHandle session;

    /** Returns the operation that registers a key for the application. */
    static Steps<Registration> register(LeaseServices services, Calls calls, String namespace, Put put, Duration ttl) {
        Bytes name = require(put, "register").keyBytes();
        KeyRules rules = new RegistrationRules(name, calls.events(), () -> true);
        KeyRequests requests = new KeyRequests(KvOperations.of(namespace), name).namedAfter(rules, name);
        KeyHost host = new StandaloneKeyHost(services.leases(), calls, requests, Ttl.require(ttl));
        ManagedKey key = new ManagedKey(services, calls, host, put, rules);
        Throwable here = new Throwable("registered here");
        return new BackgroundWork<>(
                key.toString(),
                () -> key.start(calls),
                _ -> new RegistrationHandle(services, key, here),
                _ -> key.discard(),
                Outcome.UNKNOWN);
    }

    /** Checks that a put specifies a value, and neither a lease nor a TTL. */
    static Put require(Put put, String method) {
        if (put.keepsValue()) {
            throw new IllegalArgumentException(
                    "the Put passed to " + method + "() must have a value: " + put + ". Create it with Put.of");
        }
        if (put.leaseId() != 0 || put.keepsLease() || put.ttl().isPresent()) {
            throw new IllegalArgumentException("the Put passed to " + method
                    + "() must not have a lease or TTL, because the client manages the lease: " + put);
        }
        return put;
    }

    private RegistrationHandle(LeaseServices services, ManagedKey key, Throwable openedHere) {
        this.key = key;
        this.whenClosed = services.unclosed().report(this, "the " + key, key::isOpen, openedHere)::closed;
        this.session = null;
    }

    RegistrationHandle(ManagedKey key, SessionHandle session) {
        this.key = key;
        this.whenClosed = () -> {};
        this.session = session;
    }

    @Override
    public void update(String value) {
        update(Bytes.utf8(value));
    }

    @Override
    public void update(Bytes value) {
        update(key, value);
    }

    /** Updates the key's value, and blocks until the write completes. */
    static void update(ManagedKey key, Bytes value) {
        requireNonNull(value, "value");
        String what = "updating the " + key;
        key.calls()
                .observe(
                        V3Names.LEASE_UPDATE,
                        what,
                        on -> on.await(BackgroundWork.of(what, () -> key.update(value, on), Outcome.UNKNOWN)));
    }

    @Override
    public WatchPosition position() {
        return key.position();
    }

    @Override
    public void close() {
        whenClosed.run();
        CompletableFuture<Boolean> ended = key.close();
        key.calls().awaitClose(ended);
        ended.complete(true); // A second close must not wait again.
    }

    @Override
    public String toString() {
        return key.toString();
    }
}
