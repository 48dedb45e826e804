package dev.pinwheel.etcd.benchmarks.driver;

/** An operation that the driver measures. */
enum Op {
    GET,
    SET,
    /** Reads a directory of 1,000 nodes. */
    DIR,
    /** Creates an in-order key. */
    POST,
    WATCH
}
