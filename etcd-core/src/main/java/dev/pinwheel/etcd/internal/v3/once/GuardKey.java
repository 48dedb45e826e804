package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;

/**
 * A guard key that the client believes to exist in etcd, or that a write has started to create.
 *
 * @param revision the guard's mod revision; 0 if the next write has to finish creating the guard
 * @param version the key's etcd version, which is the number of times it has been written
 * @param needsReset whether the next write has to update the guard before using it; see {@link WriteTask.NotApplied}
 */
record GuardKey(String name, long revision, long version, ManagedLease lease, boolean needsReset) {}
