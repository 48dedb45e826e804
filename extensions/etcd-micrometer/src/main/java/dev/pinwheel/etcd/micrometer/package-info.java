/**
 * Metrics and traces with Micrometer. Start with {@link dev.pinwheel.etcd.micrometer.EtcdMetrics}.
 *
 * <p>Two tags describe a call in its timer and its span:
 *
 * <ul>
 *   <li>{@code db.operation.name} names the operation. Most names are those of etcd's gRPC methods, such as
 *       {@code KV/Range} for a get, {@code KV/Put}, {@code KV/Txn} and {@code Lease/Grant}. Methods that etcd does not
 *       have are named in the same way, such as {@code KV/Scan}, {@code Lease/Register} and {@code Lock/Acquire}. The
 *       names of the v2 API look like {@code keys.get}. {@code KV/Transact} includes the time that your function takes,
 *       and the exceptions that it throws.
 *   <li>{@code error.type} is {@code none} for a call that succeeded. If etcd refused the call, the tag has the reason,
 *       such as {@code LEASE_NOT_FOUND}. For other failures it has the simple name of the exception's class.
 * </ul>
 *
 * <p>Some work does not count as a call, and so has no timer: watches, automatic renewals of leases, automatic syncs of
 * the endpoints, probes, {@code awaitAvailable}, {@code health()} and {@code close()}.
 *
 * <p>Two of the alerts in {@code META-INF/pinwheel} leave some calls out. {@code EtcdClientErrors} does not count a
 * missing key, a key that exists already, a false condition, or a cancelled call. {@code EtcdClientSlow} ignores
 * {@code putAll} and the operations whose names begin with {@code Maintenance}.
 */
@NullMarked
package dev.pinwheel.etcd.micrometer;

import org.jspecify.annotations.NullMarked;
