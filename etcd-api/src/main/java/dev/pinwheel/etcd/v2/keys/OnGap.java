package dev.pinwheel.etcd.v2.keys;

/** What a watch does if changes may be missing. */
public enum OnGap {
    /** Ends the watch with a {@link dev.pinwheel.etcd.WatchGapException}. The default. */
    FAIL,

    /**
     * Delivers a {@link WatchEvent.Gap} with the current state, and continues after it. The client retries the read of
     * that state until it succeeds.
     */
    RESYNC,

    /**
     * Like {@link #RESYNC}, but the event also lists what has changed since the last event. To compute that, the watch
     * keeps all watched nodes in memory.
     */
    RESYNC_WITH_DIFFERENCES
}
