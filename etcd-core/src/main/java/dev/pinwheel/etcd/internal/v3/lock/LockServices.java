package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.internal.v3.lease.LeaseServices;

/** What the locks and elections of all views of a client share. */
public record LockServices(LeaseServices lease, OpenLocks open) {}
