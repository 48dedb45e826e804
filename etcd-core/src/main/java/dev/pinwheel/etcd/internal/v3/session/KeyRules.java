package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;
import java.util.Optional;

/**
 * Decides what a {@link ManagedKey} does when its key is lost. A registration ({@link RegistrationRules}) stays open
 * and is written again, but an exclusive key ({@link ExclusiveKeyRules}) ends. {@code toString} names the key in
 * messages.
 */
interface KeyRules {
    /**
     * Takes ownership of the key after etcd has responded to the first write. Returns false if an exclusive key cannot
     * be held, because someone else has written it or the lease is lost.
     *
     * @param whenLost runs if the key is later lost permanently
     */
    default boolean begin(KeyState state, Optional<ManagedLease> lease, Runnable whenLost) {
        return true;
    }

    /** Returns whether the key moves to a new lease if its lease is lost. */
    default boolean outlivesLease() {
        return false;
    }

    /** Returns whether the key is permanently lost. Never blocks. */
    default boolean isLost() {
        return false;
    }

    /** Checks the state of the key after a response, and reports a loss or a recovery. */
    void onKeySeen(KeyState state);

    void onLeaseLost(String reason);

    /** Warns that the user lacks read permission for the key. */
    default void cannotRead() {}

    /** Records that the client no longer maintains the key. */
    default void close() {}

    /** Reports the key as lost, because the client is closed or has had an internal error. */
    void abort(Throwable reason);

    /** Returns the exception for an update of a key that is closed or permanently lost. */
    RuntimeException closedException();
}
