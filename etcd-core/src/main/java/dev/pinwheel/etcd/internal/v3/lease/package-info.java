/**
 * Grants, renews and revokes the leases of the v3 API.
 *
 * <p>{@link dev.pinwheel.etcd.internal.v3.lease.LeaseTiming} decides when a lease is renewed and when it is lost. Each
 * {@link dev.pinwheel.etcd.internal.v3.lease.KeptLease} follows it with a timer.
 * {@link dev.pinwheel.etcd.internal.v3.lease.Renewals} sends the renewals of many leases together.
 */
@NullMarked
package dev.pinwheel.etcd.internal.v3.lease;

import org.jspecify.annotations.NullMarked;
