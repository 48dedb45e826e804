package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;
import dev.pinwheel.etcd.internal.v3.session.KeyRequests.Answer;
import dev.pinwheel.etcd.v3.kv.Put;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Gives a {@link ManagedKey} its leases, and sends its requests: {@link StandaloneKeyHost} with leases of its own, and
 * {@link SessionKeyHost} with those of a session.
 */
interface KeyHost {

    /** Returns the requests for the key. */
    KeyRequests requests();

    /**
     * Returns whether the key shares a session's lease. Such a key needs the permission to read, and its periodic reads
     * are batched with those of the session's other keys.
     */
    boolean isShared();

    /**
     * Returns a lease that the client keeps alive.
     *
     * @param caller the calls with the deadline of a waiting caller; empty in the background
     */
    CompletableFuture<ManagedLease> lease(Optional<Calls> caller);

    /** Sends the conditional write that {@link KeyState#write} builds. */
    CompletableFuture<Answer> write(KeyState state, Put put, ManagedLease lease, Optional<Calls> caller);

    /** Reads the key. */
    CompletableFuture<Answer> read();

    /**
     * Tells the host that the key needs no write on this lease: it is current, or another process has taken it. A lost
     * session is alive again when all its keys have settled.
     */
    default void onSettled(ManagedLease lease) {}

    /** Tells the host that etcd has refused a write in the background. The key tries again by itself. */
    default void onRewriteRefused(ManagedLease lease, Throwable refusal) {}

    /** Gives back a lease that has arrived only after the key was closed. */
    default void discard(ManagedLease lease) {}

    /** Asks the host not to revoke the lease, because the first write has failed but may have replaced a value. */
    default void letExpire(ManagedLease lease) {}

    /**
     * Removes the key, so that no write under way can bring it back. The result completes when a member has answered,
     * or the deadline for calls has passed. It is false if etcd has shown that the key was lost before.
     *
     * @param mayArriveLate whether a delayed write could still create the key, or attach it to the lease
     */
    CompletableFuture<Boolean> release(Optional<ManagedLease> lease, KeyState state, boolean mayArriveLate);
}
