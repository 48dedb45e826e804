/**
 * Metrics and traces with Micrometer. Start with {@link dev.pinwheel.etcd.micrometer.EtcdMetrics}.
 *
 * <p>Two tags describe a call in its timer and its span:
 *
 * <ul>
 *   <li>{@code db.operation.name} names the operation. Most names match etcd's gRPC methods, such as {@code KV/Range}
 *       for a get, {@code KV/Put}, {@code KV/Txn} and {@code Lease/Grant}. Methods that etcd does not have are named in
 *       the same way, such as {@code KV/Scan}, {@code Lease/Register} and {@code Lock/Acquire}. v2 operation names look
 *       like {@code keys.get}. {@code KV/Transact} includes the time that your function takes, and the exceptions that
 *       it throws.
 *   <li>{@code error.type} is {@code none} in the timer of a call that succeeded, and is absent from its span. If etcd
 *       rejected the call, it is the reason, such as {@code LEASE_NOT_FOUND}, or {@code COMPARE_FAILED} for a failed v2
 *       comparison. For other failures, it is the exception's simple class name.
 * </ul>
 *
 * <p>These are not treated as calls, so they are not timed: watches, automatic lease renewals, automatic endpoint
 * syncs, probes, {@code awaitAvailable}, {@code health()} and {@code close()}.
 *
 * <p>Two of the alerts in {@code META-INF/pinwheel} exclude some calls. {@code EtcdClientErrors} does not count a
 * missing key, a key that already exists, a failed condition, or a cancelled call. {@code EtcdClientSlow} ignores
 * {@code putAll} and the operations whose names start with {@code Maintenance}.
 */
@NullMarked
package dev.pinwheel.etcd.micrometer;

import org.jspecify.annotations.NullMarked;
