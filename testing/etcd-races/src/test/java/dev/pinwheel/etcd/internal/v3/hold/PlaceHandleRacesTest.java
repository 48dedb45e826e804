package dev.pinwheel.etcd.internal.v3.hold;

import static dev.pinwheel.etcd.races.Race.atOnce;
import static dev.pinwheel.etcd.races.Race.expect;
import static dev.pinwheel.etcd.races.Race.explore;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.internal.v3.lease.FixedLeases;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Checks that the application never gets the ID of a lease that a release passes on to the next lock (L3.7). */
class PlaceHandleRacesTest {

    @Test
    @SuppressWarnings("NullAway") // Neither method needs the client, and Lincheck cannot run one.
    void attachableLeaseIdRacesWithClose_throwsOrLeaseIsRevoked() {
        explore(() -> {
            Hold hold = new Hold("lock", Bytes.utf8("lock/7"), 1, FixedLeases.withId(7));
            AtomicBoolean isRevoked = new AtomicBoolean();
            AtomicBoolean hasThrown = new AtomicBoolean();
            Lock lock = new PlaceHandle(null, hold, () -> {
                isRevoked.set(hold.isLeaseAttachable()); // HeldPlace.release decides in the same way.
                return true;
            });

            atOnce(lock::close, () -> {
                try {
                    lock.attachableLeaseId();
                } catch (LockLostException closed) {
                    hasThrown.set(true);
                }
            });

            expect(hasThrown.get() || isRevoked.get(), true, "the call threw, or the release revokes the lease");
        });
    }
}
