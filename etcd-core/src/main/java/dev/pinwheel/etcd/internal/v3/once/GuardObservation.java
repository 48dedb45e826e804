package dev.pinwheel.etcd.internal.v3.once;

/** What the client has learned about a guard from one request. */
sealed interface GuardObservation {

    /** The request has changed the guard. */
    record Changed(long revision, GuardMark mark) implements GuardObservation {}

    /**
     * The request left the guard unchanged, because a condition failed: either the one on the guard or one of the
     * write's own.
     *
     * @param storeRevision the revision of the whole store
     * @param revision the guard's mod revision; 0 if the guard is missing
     */
    record Found(long storeRevision, long revision, GuardMark mark) implements GuardObservation {}

    /** For a guard that has since been deleted: its first change after the last revision known to the client. */
    record FirstChange(long revision, GuardMark mark) implements GuardObservation {}

    /** An observation without details. */
    enum Plain implements GuardObservation {
        /** etcd rejected the request with a non-retryable error, and did not apply it. */
        REFUSED,
        /** etcd has no space left. It may have applied the request before it noticed. */
        OUT_OF_SPACE,
        /** No member has responded, so the request may have been applied, or may still be. */
        UNANSWERED,
        /** The guard is not in the history: the cluster was restored from a backup, or replaced. */
        RESTORED,
        /**
         * A tool has copied the guard from another cluster, so its revision does not show whether the write was
         * applied.
         */
        COPIED,
        /** The revisions that would show the outcome were compacted, or belong to another cluster. */
        COMPACTED
    }
}
