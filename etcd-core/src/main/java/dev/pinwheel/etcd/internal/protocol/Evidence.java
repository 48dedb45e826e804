package dev.pinwheel.etcd.internal.protocol;

/** What a response shows about the member that sent it, besides that the member is running (F13.3). */
public enum Evidence {
    /** The member has reached a quorum, and its data is current. */
    QUORUM,
    /** The member knows a leader. Its data may still be stale, for example because its disk hangs. */
    LEADER,
    /** The member has used its local data, so a quorum probe has to check that this data is current. */
    LOCAL_DATA,
    /** The response shows nothing more, and cannot be stale. */
    NONE
}
