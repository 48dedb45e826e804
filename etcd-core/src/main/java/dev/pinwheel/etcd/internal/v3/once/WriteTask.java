package dev.pinwheel.etcd.internal.v3.once;

/** What the client has to do next for a write. */
sealed interface WriteTask {

    /** A request to send until it is answered. */
    enum Request implements WriteTask {
        /** Creates a guard under a new name, or finishes creating one that an earlier write started. */
        MAKE_GUARD,
        /**
         * Updates a guard whose previous write was reported as rejected or unsent. A proxy can report that falsely, so
         * the write may have been applied anyway. Without the reset, the next write could mistake that write's guard
         * update for its own.
         */
        RESET_GUARD,
        /** Sends the write, which also changes the guard. */
        WRITE,
        /** Changes the guard, so that no copy of the write can be applied anymore. */
        FENCE,
        /**
         * Deletes the guard, so that no copy of the write can be applied anymore. The client sends this request if etcd
         * rejected a {@link #FENCE}, or had no space for the write. etcd allows a deletion even if it has no free
         * space.
         */
        DELETE_GUARD,
        /** Searches etcd's history for the first change of a lost guard. */
        READ_HISTORY
    }

    /** The write was applied. */
    record Applied(long revision, boolean isOtherwise) implements WriteTask {}

    /**
     * The write was not applied, and never will be.
     *
     * @param needsReset whether the next write has to reset the guard, because nothing proves that it is unchanged
     */
    record NotApplied(Cause cause, boolean needsReset) implements WriteTask {}

    /**
     * The client cannot find out whether the write was applied, because the guard's history was compacted, or the keys
     * were copied to another cluster. The write cannot be applied later in this cluster.
     */
    record Unknown() implements WriteTask {}

    /** Why a write ends without being applied. */
    enum Cause {
        /** The write has no reason to stop yet. */
        NONE,
        /** The write's conditions did not hold, or its lock is lost. */
        CONDITIONS,
        /** etcd rejected the write or a request for its guard. */
        REFUSED,
        /** The write was stopped, for example by a timeout or a cancellation. */
        GIVEN_UP
    }

    /** Returns whether this task is treated as a retry of {@code last} when computing backoff and timeouts. */
    default boolean repeats(WriteTask last) {
        return equals(last) || (isSettling(this) && isSettling(last));
    }

    /** Returns whether a task fences or deletes the guard. The two alternate while etcd rejects them. */
    private static boolean isSettling(WriteTask task) {
        return task == Request.FENCE || task == Request.DELETE_GUARD;
    }
}
