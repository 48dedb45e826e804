package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;
import dev.pinwheel.etcd.internal.v3.session.KeyRequests.Answer;
import dev.pinwheel.etcd.v3.kv.Put;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Gives a {@link ManagedKey} its leases, and sends its requests: {@link StandaloneKeyHost} with leases of its own, and
 * {@link SessionKeyHost} with those of a session.
 */
interface KeyHost {

    /** Returns the requests for the key. */
    KeyRequests requests();

    /**
     * Whether other keys have the same lease. Such a key needs the right to read, and is checked together with them.
     */
    boolean isShared();

    /**
     * Returns a lease that the client keeps alive.
     *
     * @param caller has the deadline, if a caller waits
     */
    CompletableFuture<ManagedLease> lease(Optional<Calls> caller);

    /** Sends {@link KeyState#write}. */
    CompletableFuture<Answer> write(KeyState state, Put put, ManagedLease lease, Optional<Calls> caller);

    /** Reads the key. */
    CompletableFuture<Answer> read();

    /**
     * Tells the host that the client need not write the key with this lease: the key is current, or another process has
     * taken it. A lost session waits for this from each of its keys.
     */
    default void onSettled(ManagedLease lease) {}

    /** Tells the host that etcd has refused a write for which no caller waits. The key tries again by itself. */
    default void onRewriteRefused(ManagedLease lease, Throwable refusal) {}

    /** Gives back a lease that has arrived only after the key was closed. */
    default void discard(ManagedLease lease) {}

    /** Asks the host not to revoke the lease, because the first write has failed but may have replaced a value. */
    default void letExpire(ManagedLease lease) {}

    /**
     * Removes the key, so that no write under way can bring it back. The result completes when a member has answered,
     * or the deadline for calls has passed. It is false if etcd has shown that the key was lost before.
     *
     * @param mayArriveLate whether a write may still be applied that does not need the key to be on the lease
     */
    CompletableFuture<Boolean> release(@Nullable ManagedLease lease, KeyState state, boolean mayArriveLate);
}
