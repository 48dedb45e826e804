/**
 * Grants, renews and revokes leases, and reports the loss of a lease before etcd can end it.
 *
 * <p>etcd does not tell a client that its lease has expired, and a client that is cut off cannot ask. But the holder of
 * a lock has to stop before its successor begins. So the client decides by its own clock. {@link LeaseTiming} computes
 * the times, without I/O, and one {@link ManagedLease} for each lease follows them. Each {@code keepAlive} of the same
 * id adds another one. {@link LeaseManager} has all leases of a client, and uses {@link Grants}, {@link Renewals} and
 * {@link Revocations} for the requests.
 *
 * <p><b>States.</b> A lease is <i>alive</i> until it is <i>ended</i> on purpose, <i>detached</i> to let it expire, or
 * <i>lost</i>. It is lost, for example, when no renewal is answered in time, when etcd says that it is gone, or when
 * the client follows another cluster. The last three states are final, even if etcd still has the lease. Code that goes
 * on, such as a session, asks for a new one.
 *
 * <p><b>Invariants.</b>
 *
 * <ul>
 *   <li><i>A lease counts as lost before it can expire.</i> etcd counts the time to live from its receipt of a renewal,
 *       and the client from the earlier moment at which it sent the renewal. The client also subtracts a <i>margin</i>:
 *       a tenth of the time to live, but at least 500 ms. {@link ManagedLease#isAlive} reads the clock itself, so it is
 *       right even if the timer is late. This assumes that the client's clock keeps pace with etcd's. It does not cover
 *       a revocation by another client, which this package learns of only from a later response.
 *   <li><i>Holders hear of a loss first, and get time to stop.</i> A <i>holder</i> is code of the application that
 *       relies on the lease. {@link ManagedLease#lose} tells the holders, then the client's own keys and contenders,
 *       and only then the log. The revocation lets successors begin, so it waits until the holders have stopped or the
 *       margin has passed.
 *   <li><i>A late grant cannot bring back a managed lease.</i> It could create the lease again after a revocation, and
 *       renewals would then succeed although the keys are gone. So the client chooses the ids, and takes a new one
 *       after each attempt in doubt. The lease of such an attempt has no keys, and is revoked after the next grant.
 * </ul>
 *
 * <p><b>Threads.</b> The client's timer starts the renewals, and the transport's threads deliver the responses. A loss
 * is reported by the thread that finds it, which can be any caller of {@code isAlive}. So loss listeners must not
 * block. The application's {@code onLost} actions run on the threads of {@link LossNotices}, where other callbacks
 * cannot delay them.
 *
 * <p><b>Example: the members stop answering, and a lease has 15 s to live.</b> Times count from the last renewal that
 * was answered.
 *
 * <ol>
 *   <li>At 5 s the next renewal is due. {@code Renewals} sends it on a short stream, together with others that are due.
 *   <li>At 7 s it has no response, so another one goes to the next endpoint, and so on every 2 s. If one of them is
 *       answered, the time to live counts from 5 s, because a proxy may have answered with the response to the first.
 *   <li>Otherwise the lease is lost at 13.5 s, and its holders are told. A later response changes nothing.
 *   <li>At 15 s at the latest, {@code Revocations} begins to revoke the lease, and tries until etcd is back. A new
 *       leader gives each lease its full time again, so the keys could otherwise block others for long.
 * </ol>
 *
 * <p><b>Closing the client.</b> {@code V3Parts.close} first interrupts the jobs of {@code lead}, {@code whileHeld} and
 * shards, which {@link LeaseJobs} knows, and then waits for exactly-once writes. After that it revokes the leases: each
 * lease with jobs when these have stopped or their time is over, and the others at once.
 */
@NullMarked
package dev.pinwheel.etcd.internal.v3.lease;

import org.jspecify.annotations.NullMarked;
