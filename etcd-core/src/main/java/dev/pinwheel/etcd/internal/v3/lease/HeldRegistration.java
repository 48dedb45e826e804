package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.engine.BackgroundWork;
import dev.pinwheel.etcd.internal.engine.Futures;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.engine.UnclosedResources;
import dev.pinwheel.etcd.v3.lease.Leases.Registration;

/** A registration as the application has it. Thread-safe. */
final class HeldRegistration implements Registration {
    private final KeptKey key;
    private final UnclosedResources.Tracking tracking;

    /** Returns the step that registers a key for the application. */
    static Steps<Registration> register(LeaseServices services, KeptKey key) {
        Throwable here = new Throwable("registered here");
        return BackgroundWork.acquiring(
                key.toString(),
                key::start,
                started -> new HeldRegistration(services, key, here),
                HeldRegistration::discard,
                held -> held);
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
                        "Lease/Update",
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
        Futures.awaitEnd(key.close());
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
