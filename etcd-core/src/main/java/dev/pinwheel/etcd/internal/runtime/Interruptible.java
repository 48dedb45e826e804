package dev.pinwheel.etcd.internal.runtime;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Runs the callbacks of work that a thread waits for, and ends the current step if that thread is interrupted. */
public interface Interruptible extends Executor {

    /**
     * Sets how to end the step that has just begun. Its future still brings the outcome.
     *
     * @param end gets the reason, which follows "was cancelled, because "
     */
    void onInterrupt(Consumer<String> end);
}
