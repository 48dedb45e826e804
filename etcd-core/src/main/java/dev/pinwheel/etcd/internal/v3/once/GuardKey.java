package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.v3.lease.KeptLease;

/**
 * A guard that exists, as far as the client knows.
 *
 * @param revision that of its last change
 * @param version how often it has changed
 * @param needsReset see {@link WriteTask.NotApplied}
 */
record GuardKey(String name, long revision, long version, KeptLease lease, boolean needsReset) {}
