package dev.pinwheel.etcd.internal.engine;

/** Why the client ends an attempt early. */
enum Abort {
    RESPONSE_TIMEOUT,
    BODY_STALLED,
    BODY_TOO_LONG,
    /** The endpoint has become suspect, and another one can be asked. */
    SUSPECT,
    /** The connection is silent, and a new one works (F19). */
    DEAD_CONNECTION,
    /** The cluster has elected a leader that has not applied the write (F20). */
    NEW_TERM,
    /** The caller, its deadline, the closing of the client, or the request's own limit for its response. */
    CALL_ENDED
}
