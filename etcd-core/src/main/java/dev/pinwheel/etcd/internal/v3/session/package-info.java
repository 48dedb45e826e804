/**
 * Keeps keys in etcd for as long as their process lives, although leases end, requests arrive late and other clients
 * write.
 *
 * <p>A <i>registration</i> is a key that the client writes again whenever it is lost. It has a lease of its own, or
 * shares that of a <i>session</i>, which replaces its lease after each loss. An <i>exclusive key</i> of a session is
 * created only if it is absent, and its first loss is final, as for a lock.
 *
 * <p>One {@link ManagedKey} runs each key. It awaits one request at a time, but a failed one may still arrive. Its host
 * gives it leases and sends its requests: {@link StandaloneKeyHost} or {@link SessionKeyHost}. Its rules say whether it
 * goes on after a loss: {@link RegistrationRules} or {@link ExclusiveKeyRules}. For an exclusive key, {@link KeyClaim}
 * starts a new {@code ManagedKey} for each try, and waits between tries until the other holder's key is gone.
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
 *   <li><i>Two processes do not fight over a key.</i> By itself, the client writes only a key that is missing or
 *       outdated, and leaves a taken one alone until it is deleted. Only {@code register} and a registration's
 *       {@code update} overwrite another process.
 *   <li><i>A late write overwrites no later one.</i> Each write is a transaction. It puts the key if its mod revision
 *       and its lease are as last seen, and otherwise reads it. A write that expects no key can still succeed late,
 *       after a deletion. If it brings back an old value, the key counts as outdated, and is written again.
 *   <li><i>A closed key does not come back.</i> A standalone registration revokes its lease, so etcd refuses late
 *       writes. But a session's lease outlives its keys. So each {@code ManagedKey} of a session has a marker key, its
 *       <i>fence</i>, and writes only if that is absent. Closing first awaits a write that would attach the key to the
 *       lease. If one may still arrive, {@link KeyRemoval} creates the fence, on that lease, in the transaction that
 *       deletes the key. It tries until etcd has answered or the lease has ended, and only then may the session use the
 *       name again. If the user may not create the fence, the session gives up its lease instead.
 * </ul>
 *
 * <p>The first two invariants need the right to read the key. Without it, a standalone registration sends plain puts;
 * see {@link KeyPermissions}.
 *
 * <p><b>Threads.</b> The package has no thread. Each {@code ManagedKey}, {@code ManagedSession}, {@code KeyClaim} and
 * {@link KeyBatches} has a {@code Mailbox}, which runs its tasks in order on the thread that delivers them: the
 * application's, a timer's or the transport's. So a task must not block. The listeners of a session's state run on the
 * threads of {@code LossNotices}.
 *
 * <p><b>Example: a session is cut off from etcd for longer than its time to live.</b>
 *
 * <ol>
 *   <li>Shortly before etcd can end the lease, {@code v3.lease} counts it as lost. It tells the holders of exclusive
 *       keys first, and these keys end. It then revokes the lease in the background.
 *   <li>The session becomes {@code LOST}, and {@link SessionLease} asks for a new lease until it has one. The
 *       registrations wait for that. An {@code update} fails if its deadline passes first.
 *   <li>With the new lease, each registration that is not taken writes its last confirmed value. {@code KeyBatches}
 *       sends up to 100 of these writes in a transaction, and one transaction at a time.
 *   <li>If the key is still on the old lease, the write moves it to the new one. Otherwise the condition fails, and the
 *       response shows why. A missing key is created by a second write, and a taken one is left alone.
 *   <li>The session is {@code ALIVE} again when each registration is current, taken or closed, or etcd denies the right
 *       to write it. The application has to claim its exclusive keys again.
 * </ol>
 */
@NullMarked
package dev.pinwheel.etcd.internal.v3.session;

import org.jspecify.annotations.NullMarked;
