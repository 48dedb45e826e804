package dev.pinwheel.etcd.tck.matrix;

/** Whether a cell waits for {@code close()} to end all connections and threads (T4.6). */
public enum LeakChecks {
    ON,
    /** A leak has been reported already. A transport that always leaks would make every cell wait for a timeout. */
    OFF
}
