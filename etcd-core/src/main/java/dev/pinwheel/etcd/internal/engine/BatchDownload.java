package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.runtime.Deadline;

/**
 * Predicts from the download rate whether the response to a batch will miss its deadline (K8.5). Not thread-safe.
 *
 * <p>A wrong prediction wastes bandwidth that the batch needs, and downloads often start slowly or stall briefly. So
 * the prediction needs both a minimum duration and a margin.
 */
final class BatchDownload {
    /** The download must have used this share of its time. The rest has to suffice for connecting and resending. */
    private static final double MIN_TIME_USED = 1.0 / 3;

    /** The rest of the response must need this many times the time that is left. */
    private static final double MARGIN = 4.0 / 3;

    private final long length;
    private final Deadline deadline;
    private final long allowedNanos;
    private boolean wasLate;

    /** Starts to time a response of the announced length, whose first chunk has just arrived. */
    BatchDownload(long length, Deadline deadline) {
        this.length = length;
        this.deadline = deadline;
        this.allowedNanos = deadline.left().toNanos();
    }

    /** Returns true the first time that the response appears to be late, with this many bytes received. */
    boolean hasBecomeLate(int received) {
        if (wasLate || deadline.hasPassed()) {
            return false;
        }
        double left = (double) deadline.left().toNanos() / allowedNanos;
        double used = 1 - left;
        wasLate = used >= MIN_TIME_USED && used * (length - received) / received > MARGIN * left;
        return wasLate;
    }
}
