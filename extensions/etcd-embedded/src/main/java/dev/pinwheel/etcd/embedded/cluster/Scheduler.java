package dev.pinwheel.etcd.embedded.cluster;

import java.time.Duration;

/** Runs tasks later. */
@FunctionalInterface
public interface Scheduler {

    /** Runs a task once on another thread. The task must not block. */
    void schedule(Duration delay, Runnable task);
}
