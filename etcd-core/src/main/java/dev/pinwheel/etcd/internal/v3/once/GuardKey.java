package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;

/**
 * A guard key that exists in etcd as far as the client knows, or that a write has begun to create.
 *
 * @param revision the revision of the guard's last change; 0 if the next write has to finish creating the guard
 * @param version how often the guard has changed
 * @param needsReset whether the next write has to change the guard before using it; see {@link WriteTask.NotApplied}
 */
record GuardKey(String name, long revision, long version, ManagedLease lease, boolean needsReset) {}
