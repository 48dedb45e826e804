package dev.pinwheel.etcd.internal.v2.watch;

/** What a watch is currently doing. */
sealed interface Phase {
    /** Which endpoint a poll goes to. */
    enum Target {
        /** The same endpoint as the previous poll, unless it is suspect. */
        SAME_ENDPOINT,
        /** The next endpoint, if there is another. */
        ANOTHER_ENDPOINT
    }

    /** What a quorum read is for. */
    enum Purpose {
        /** To find the index from which the watch begins. */
        START,
        /** To find out whether the watch missed any of the changes that a member has dropped from its history. */
        HISTORY_CLEARED,
        /** To find out whether the cluster ID has changed everywhere, or only at one endpoint. */
        OTHER_CLUSTER,
        /** To find out whether the whole cluster has a lower index, or only a slow member. */
        LOW_INDEX
    }

    /**
     * The watch is opening a poll, and the response headers have not arrived yet.
     *
     * @param acceptsLowIndex whether to accept a member whose index is behind the watch's, because a quorum read has
     *     shown that the cluster itself has not gone back
     */
    record Opening(Target target, boolean acceptsLowIndex) implements Phase {

        static Opening at(Target target) {
            return new Opening(target, false);
        }
    }

    /** The poll is open, and the watch is waiting for its event. */
    record Waiting(PollHead head) implements Phase {}

    /** The watch is doing a quorum read of its key. */
    record Reading(Purpose purpose) implements Phase {}

    /** The watch has ended. */
    record Ended(WatchEnd end) implements Phase {}
}
