package dev.pinwheel.etcd.internal.v3.once;

/** What the client has to do next for a write. */
sealed interface WriteTask {

    /** A request to send until it is answered. */
    enum Request implements WriteTask {
        /** Makes a guard with a new name. */
        MAKE_GUARD,
        /**
         * Changes a guard whose last write was reported as refused or unsent. That write may have been applied after
         * all. Without the reset, the next write could take the resulting change of the guard for its own.
         */
        RESET_GUARD,
        /** Sends the write, which also changes the guard. */
        WRITE,
        /** Changes the guard, so that no copy of the write can be applied any more. */
        FENCE,
        /**
         * Deletes the guard, so that no copy of the write can be applied any more. The client sends this request if
         * etcd has refused a {@link #FENCE}, or had no space for the write. etcd allows a deletion even if it has no
         * free space.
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
        /** None: the write goes on. */
        NONE,
        /** The write's conditions did not hold, or its lock is lost. */
        CONDITIONS,
        /** etcd refuses the write. */
        REFUSED,
        /** The caller does not wait any longer. */
        GIVEN_UP
    }

    /** Whether this task counts as a repetition of the last one. */
    default boolean repeats(WriteTask last) {
        return equals(last) || (isSettling(this) && isSettling(last));
    }

    /** Returns whether a task fences or deletes the guard. The two alternate while etcd refuses them. */
    private static boolean isSettling(WriteTask task) {
        return task == Request.FENCE || task == Request.DELETE_GUARD;
    }
}
