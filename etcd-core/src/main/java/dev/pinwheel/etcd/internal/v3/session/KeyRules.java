package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a {@link ManagedKey} does when others change its key. With {@link RegistrationRules} it goes on, and
 * with {@link ExclusiveKeyRules} it ends. Messages call the key by {@code toString}.
 */
interface KeyRules {
    /**
     * Decides whether to go on after etcd has answered the first write. Returns false if the key that etcd has is not
     * that of this claim, or if the lease is lost.
     *
     * @param whenLost runs if the key is later lost for good
     */
    default boolean begin(KeyState state, @Nullable ManagedLease lease, Runnable whenLost) {
        return true;
    }

    /** Returns whether the key is lost for good. Calls nothing that can block. */
    default boolean isLost() {
        return false;
    }

    /** A response has shown the key. */
    void onKeySeen(KeyState state);

    void onLeaseLost(String reason);

    /** The user may not read the key. */
    default void cannotRead() {}

    /** Notes that the client no longer keeps the key. */
    default void close() {}

    /** The client can no longer keep the key, although it was not closed. */
    void abort(Throwable reason);

    /** Returns the exception for a write after the end of the key. */
    RuntimeException closedException();
}
