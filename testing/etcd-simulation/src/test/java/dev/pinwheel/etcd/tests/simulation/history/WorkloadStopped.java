package dev.pinwheel.etcd.tests.simulation.history;

import java.io.Serial;

/** Ends a usage after a call has failed or was cancelled. The journal has the reason. */
public final class WorkloadStopped extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1L;

    public WorkloadStopped() {
        super("the workload stopped early", null, false, false);
    }
}
