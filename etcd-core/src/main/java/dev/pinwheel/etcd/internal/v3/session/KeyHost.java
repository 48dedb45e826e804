package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;
import dev.pinwheel.etcd.internal.v3.session.KeyRequests.Answer;
import dev.pinwheel.etcd.v3.kv.Put;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Supplies a {@link ManagedKey} with leases, and sends its requests. {@link StandaloneKeyHost} grants leases for that
 * key alone, while {@link SessionKeyHost} uses the session's lease.
 */
interface KeyHost {

    /** Returns the factory for this key's requests. */
    KeyRequests requests();

    /**
     * Returns whether the key shares a session's lease. If so, the key requires read permission, and its periodic reads
     * are batched with those of the session's other keys.
     */
    boolean isShared();

    /**
     * Returns a lease that the client keeps alive.
     *
     * @param caller supplies the deadline if a caller is waiting; empty for background work
     */
    CompletableFuture<ManagedLease> lease(Optional<Calls> caller);

    /** Sends the conditional write that {@link KeyState#write} builds. */
    CompletableFuture<Answer> write(KeyState state, Put put, ManagedLease lease, Optional<Calls> caller);

    /** Reads the key. */
    CompletableFuture<Answer> read();

    /**
     * Called when the key has <i>settled</i>, meaning that it does not need to be written on this lease: it is either
     * current or taken by another process. A lost session recovers once all its keys have settled.
     */
    default void onSettled(ManagedLease lease) {}

    /** Called when etcd rejects a background rewrite. The {@link ManagedKey} retries automatically. */
    default void onRewriteRefused(ManagedLease lease, Throwable refusal) {}

    /** Releases a lease that was granted after the key was closed. */
    default void discard(ManagedLease lease) {}

    /**
     * Leaves the lease to expire instead of revoking it. Called when the first write failed but may have overwritten an
     * existing key, which a revocation would delete. Does nothing for a session, whose lease outlives the key.
     */
    default void letExpire(ManagedLease lease) {}

    /**
     * Removes the key in such a way that no write in flight can recreate it. The future completes when a member
     * responds or the call deadline passes. Its value is false if the response shows that the key had already been
     * lost.
     *
     * @param mayArriveLate whether a delayed write could still create the key, or attach it to the lease
     */
    CompletableFuture<Boolean> release(Optional<ManagedLease> lease, KeyState state, boolean mayArriveLate);
}
