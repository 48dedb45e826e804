package dev.pinwheel.etcd;

/** Why a watch may have missed changes. */
public enum GapReason {
    /**
     * The servers no longer have the history that the watch needs. Also reported when a mirror reloads its range
     * because the servers stopped delivering its changes.
     */
    HISTORY_CLEARED,
    /** The endpoints now belong to another cluster. */
    OTHER_CLUSTER,
    /**
     * The cluster was restored from a backup, or restarted without its data. Its revision may already be higher than
     * before.
     */
    WENT_BACK
}
