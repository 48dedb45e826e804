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
    /** The cluster counts from an earlier point than before: it was restored from a backup. */
    WENT_BACK
}
