package dev.pinwheel.etcd.internal.runtime;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Runs the callbacks of a blocking operation, and aborts its current step if the waiting thread is interrupted. */
public interface Interruptible extends Executor {

    /**
     * Registers the action that aborts the step that has just started. The step's future still reports the outcome.
     *
     * @param end receives the cancellation reason, which messages put after "because"
     */
    void onInterrupt(Consumer<String> end);
}
