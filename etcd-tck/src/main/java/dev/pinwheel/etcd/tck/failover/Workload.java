package dev.pinwheel.etcd.tck.failover;

import java.util.List;

/** A client of one API, with its calls and the checks that only this API needs. */
interface Workload extends AutoCloseable {
    /** Makes a call. Thread-safe. */
    void send(Call call);

    /** Checks calls that have just ended together. */
    default void checkEnded(List<CallResult> results) {}

    /** Checks the effects of all calls, after the faults have ended. */
    void checkEffects(List<CallResult> results) throws InterruptedException;

    @Override
    void close();
}
