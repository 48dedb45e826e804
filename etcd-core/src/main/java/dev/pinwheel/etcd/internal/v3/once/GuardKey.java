package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;

/**
 * A guard that exists as far as the client knows, or that a write has begun to make.
 *
 * @param revision the revision of the guard's last change; 0 if the next write has to finish making the guard
 * @param version how often it has changed
 * @param needsReset see {@link WriteTask.NotApplied}
 */
record GuardKey(String name, long revision, long version, ManagedLease lease, boolean needsReset) {}
