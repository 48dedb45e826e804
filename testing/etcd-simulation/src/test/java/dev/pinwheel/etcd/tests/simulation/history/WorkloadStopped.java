package dev.pinwheel.etcd.tests.simulation.history;

import java.io.Serial;

/** Thrown to stop a workload after one of its calls fails or is cancelled. The journal records the cause. */
public final class WorkloadStopped extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1L;

    public WorkloadStopped() {
        super("the workload stopped early", null, false, false);
    }
}
