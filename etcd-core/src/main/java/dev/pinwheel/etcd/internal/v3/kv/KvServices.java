package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.v3.watch.Watches;
import dev.pinwheel.etcd.v3.kv.Put;

/**
 * What the keys and values of all views of a client share.
 *
 * @param leases grants those of keys with a time to live
 * @param grants keeps those grants from holding up the writes
 * @param once applies writes exactly once
 * @param joins lets gets and plain puts share transactions
 * @param turns of transactions that have met a conflict
 */
public record KvServices(
        KeyLeases leases,
        LeaseGrants grants,
        Watches watches,
        OnceWrites once,
        Joins joins,
        GuardKeys guards,
        ConflictQueues turns) {

    /**
     * Checks that a put does not use a lease that the client has lost.
     *
     * @throws RefusedException if it does. etcd would only say that it does not know the lease
     */
    void requireLease(Put put) {
        leases.loss(put.leaseId()).ifPresent(loss -> {
            throw new RefusedException(
                    Reason.LEASE_NOT_FOUND,
                    "put " + put.keyBytes() + " was not sent because its " + loss + ". Grant a new lease");
        });
    }
}
