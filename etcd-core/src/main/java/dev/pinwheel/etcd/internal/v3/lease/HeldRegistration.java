package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.engine.BackgroundWork;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.observe.UnclosedResources;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Leases.Registration;
import java.time.Duration;

/** A registration as the application has it. Thread-safe. */
final class HeldRegistration implements Registration {
    private final KeptKey key;
    private final UnclosedResources.Tracking tracking;

    /** Returns the step that registers a key for the application. */
    static Steps<Registration> register(LeaseServices services, Calls calls, String namespace, Put put, Duration ttl) {
        if (put.keepsValue()) {
            throw new IllegalArgumentException(
                    put + " keeps the value, but a registration writes one; give it with Put.of");
        }
        if (put.leaseId() != 0 || put.keepsLease() || put.ttl().isPresent()) {
            throw new IllegalArgumentException(
                    put + " has a lease or a time to live, but register() grants the lease; pass a Put without one");
        }
        KeptKey key = new KeptKey(services, calls, namespace, put, Ttl.require(ttl));
        Throwable here = new Throwable("registered here");
        return new BackgroundWork<Void, HeldRegistration, Registration>(
                key.toString(),
                key::start,
                started -> Handover.of(() -> new HeldRegistration(services, key, here), key::discard),
                HeldRegistration::discard,
                held -> held,
                Outcome.UNKNOWN);
    }

    private HeldRegistration(LeaseServices services, KeptKey key, Throwable openedHere) {
        this.key = key;
        this.tracking = services.unclosed().track(this, "the " + key, key::discard, openedHere);
    }

    @Override
    public void update(String value) {
        update(Bytes.utf8(value));
    }

    @Override
    public void update(Bytes value) {
        String what = "the update of the " + key;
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
        tracking.closed();
        key.runtime().awaitEnd(key.close());
    }

    /** Deletes the key in the background, because the application has never got the registration. */
    private void discard() {
        tracking.closed();
        key.discard();
    }

    /** Returns how messages call the registration. */
    @Override
    public String toString() {
        return key.toString();
    }
}
