package dev.pinwheel.etcd;

/** Why a watch cannot know whether it has missed changes. */
public enum GapReason {
    /**
     * The servers no longer have the history of that time. Also the reason if a mirror has loaded its range again,
     * because the servers had stopped delivering its changes.
     */
    HISTORY_CLEARED,
    /** The endpoints now belong to another cluster. */
    OTHER_CLUSTER,
    /**
     * The cluster was restored from a backup, or has started again without its data. Its revision may already be higher
     * than before.
     */
    WENT_BACK
}
