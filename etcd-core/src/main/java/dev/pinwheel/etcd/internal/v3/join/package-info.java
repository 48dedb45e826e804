/**
 * Batches concurrent calls into shared transactions, for {@code joined()} and for gets by default (K8).
 *
 * <p>{@link KvJoins} gives each call a <i>scope</i>, which includes its namespace and timeout. Only calls with equal
 * scopes share a transaction. {@link Joiner} decides which calls form a batch, and when to send it. {@link JoinedCalls}
 * sends the batches of gets and plain puts, each as a {@link SharedRequest}, and sends a batch of one as an ordinary
 * request. {@code v3.once.JoinedPuts} sends the batches of exactly-once puts. Gets without {@code joined()} are batched
 * only after {@link BatchingCheck} has found that the cluster can take them.
 *
 * <p><b>States.</b> {@link JoinedCall} lists the phases of a call. It is queued, and then sent alone or in a shared
 * request. If that request fails, {@link BatchFailures} decides whether the call returns to the queue or fails too.
 *
 * <p><b>Invariants.</b>
 *
 * <ul>
 *   <li><i>A call never joins a request that has been sent</i>, so a get sees every write that completed before it
 *       started.
 *   <li><i>A call is in at most one request at a time</i>, and takes its result only from that request. Small gets
 *       therefore wait for a large value in their batch. {@link BatchSize} makes batches smaller after large results.
 *   <li><i>A put returns to the queue only if its batch was not applied.</i> Puts to the same key are sent one at a
 *       time, in order.
 *   <li><i>Each call keeps its own deadline, and can be cancelled separately.</i> A shared request has the latest
 *       deadline of its calls, and is cancelled when the last caller has given up. Each attempt omits the puts whose
 *       deadline has passed.
 * </ul>
 *
 * <p><b>Threads.</b> Each {@code JoinedCalls} has a lock that guards its {@code Joiner} and its calls' phases.
 * Whichever thread adds a call, ends a request or runs the timer also sends the batches that are due, after it has
 * unlocked. Results reach each call through its own callback executor, or its waiting thread.
 *
 * <p><b>Example: a proxy starts to reject transactions, while gets are batched by default.</b>
 *
 * <ol>
 *   <li>The proxy responds to a batch with an immediate 502. The engine ends the request with {@code Unbatchable}
 *       instead of failing over, because this proxy may be the only endpoint that can serve the gets.
 *   <li>{@code JoinedCalls} returns the gets to the queue, and sends each alone, within its original deadline.
 *   <li>New gets bypass the queue until {@code BatchingCheck} has passed again, which takes at least 5 s.
 * </ol>
 */
@NullMarked
package dev.pinwheel.etcd.internal.v3.join;

import org.jspecify.annotations.NullMarked;
