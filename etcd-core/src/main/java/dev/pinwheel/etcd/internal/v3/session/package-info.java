/**
 * Keeps keys in etcd for as long as the owning process runs, despite lost leases, delayed requests and writes by other
 * clients.
 *
 * <p>A <i>registration</i> is a key that the client rewrites whenever it is lost. It has a lease of its own, or shares
 * the lease of a <i>session</i>, which replaces its lease after each loss. An <i>exclusive key</i> of a session is
 * created only if it is absent, and its first loss is final, as for a lock.
 *
 * <p>One {@link ManagedKey} maintains each key. It sends one request at a time, although a failed request may still
 * reach etcd later. Its <i>host</i> supplies leases and sends its requests: {@link StandaloneKeyHost} or
 * {@link SessionKeyHost}. Its <i>rules</i> decide whether it continues after a loss: {@link RegistrationRules} or
 * {@link ExclusiveKeyRules}. For an exclusive key, {@link KeyClaim} starts a new {@code ManagedKey} for each attempt,
 * and waits between attempts until the other holder's key is gone.
 *
 * <p><b>States.</b> The client reads a key when a watch shows a change, and every 30 s in case the watch misses one.
 * {@link KeyState} compares each response with what the client has written. The key is {@code CURRENT},
 * {@code MISSING}, {@code OUTDATED} (it has an earlier value or lease of this registration) or {@code TAKEN} (another
 * process has written it). An exclusive key is lost unless it is {@code CURRENT}. A {@link ManagedSession} is
 * {@code ALIVE}, {@code LOST} or {@code CLOSED}.
 *
 * <p><b>Invariants.</b>
 *
 * <ul>
 *   <li><i>Two processes do not fight over a key.</i> The client rewrites a key automatically only if it is missing or
 *       outdated, and leaves a taken one alone until it is deleted. Only {@code register} and a registration's
 *       {@code update} overwrite another process's value.
 *   <li><i>A delayed write never overwrites a newer one.</i> Each write is a transaction. It puts the key if its mod
 *       revision and its lease are unchanged since the last response, and otherwise reads it. A write that expects the
 *       key to be absent can still succeed late, after a deletion. If it brings back an old value, the key is
 *       considered outdated and is rewritten.
 *   <li><i>A closed key does not come back.</i> A standalone registration revokes its lease, so etcd rejects delayed
 *       writes. But a session's lease outlives its keys, so each {@code ManagedKey} of a session has a marker key, its
 *       <i>fence</i>, and writes only if the fence is absent. Closing a key first waits for any write in flight that
 *       would attach the key to the lease. If such a write may still arrive, {@link KeyRemoval} creates the fence, on
 *       that lease, in the transaction that deletes the key. It retries until etcd responds or the lease ends, and only
 *       then may the session reuse the key's name. If the user lacks permission to create the fence, the session gives
 *       up its lease instead.
 * </ul>
 *
 * <p>The first two invariants require read permission for the key. Without it, a standalone registration sends plain
 * puts; see {@link KeyPermissions}.
 *
 * <p><b>Threads.</b> The package has no threads of its own. Each {@code ManagedKey}, {@code ManagedSession},
 * {@code KeyClaim} and {@link KeyBatches} has a {@code Mailbox}, which runs its tasks in order on the thread that
 * delivers them: the application's, a timer's or the transport's. Tasks must therefore not block. Session state
 * listeners run on the threads of {@code LossNotices}. A second mailbox feeds them, and takes no lock, so that they see
 * {@code LOST} in time even if the session's own mailbox is stalled; see {@code v3.lease}.
 *
 * <p><b>Example: a session is partitioned from etcd for longer than its TTL.</b>
 *
 * <ol>
 *   <li>Shortly before the lease can expire, {@code v3.lease} declares it lost. It notifies the holders of exclusive
 *       keys first, and those keys are closed. It revokes the lease in the background, once the registrations have
 *       moved to a new one.
 *   <li>The session becomes {@code LOST}, and {@link SessionLease} retries until it is granted a new lease. The
 *       registrations wait for that lease. An {@code update} fails if its deadline passes first.
 *   <li>With the new lease, each registration that is not taken writes its last confirmed value. {@code KeyBatches}
 *       sends up to 100 of these writes in a transaction, and one transaction at a time.
 *   <li>If the key is still on the old lease, the write moves it to the new one. Otherwise the condition fails, and the
 *       response shows why. A missing key is created by a second write, and a taken one is left alone.
 *   <li>The session is {@code ALIVE} again when each registration is current, taken or closed, or etcd denies
 *       permission to write it. The application has to claim its exclusive keys again.
 * </ol>
 */
@NullMarked
package dev.pinwheel.etcd.internal.v3.session;

import org.jspecify.annotations.NullMarked;
