package dev.pinwheel.etcd.internal.v3.hold;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.v3.lease.LeaseServices;
import java.time.Duration;

/** The services that all locks and elections of a client share. */
public record LockServices(LeaseServices lease, LeasePool pool, OpenLocks open) {
    /** Creates the services of a client. */
    public static LockServices of(LeaseServices lease, Calls calls) {
        LeasePool pool = new LeasePool(lease.leases(), calls.within(Duration.ofSeconds(10)));
        // Never reuse a lease that the application attaches a key to: releasing the lock must delete that key.
        lease.leases().onAttaching(pool::retire);
        return new LockServices(lease, pool, new OpenLocks());
    }
}
