package dev.pinwheel.etcd.tck.matrix;

/** How a call must end. */
enum Ending {
    COMPLETED,
    /** With a failure of any kind. */
    FAILED,
    CANCELLED,
    CLOSED,
    /** With a failure that proves that the request was not processed. */
    WITHDRAWN,
    ANY
}
