package dev.pinwheel.etcd.internal.v3.hold;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.v3.lease.LeaseServices;
import java.time.Duration;

/** What the locks and elections of all views of a client share. */
public record LockServices(LeaseServices lease, LeasePool pool, OpenLocks open) {
    /** Creates the services of a client. */
    public static LockServices of(LeaseServices lease, Calls calls) {
        LeasePool pool = new LeasePool(lease.leases(), calls.within(Duration.ofSeconds(10)));
        lease.leases().onAttaching(pool::retire); // The application's key has to end with the hold.
        return new LockServices(lease, pool, new OpenLocks());
    }
}
