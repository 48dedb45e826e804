package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of one watch in order, and knows what the watch is doing: a read, a pause, or a watch at a member. The
 * results of anything else are dropped. Any thread may add steps; only steps may call the other methods.
 */
final class WatchSteps {
    private final Consumer<Throwable> onFailure;
    private final Mailbox serial = new Mailbox(this::failed);
    private boolean hasEnded;
    private @Nullable Object current;
    private Runnable stopCurrent = () -> {};

    /**
     * No step has run yet.
     *
     * @param onFailure gets what a step throws, and has to end the watch
     */
    WatchSteps(Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
    }

    /** Adds a step that runs unless the watch has ended. */
    void add(Runnable step) {
        serial.execute(() -> {
            if (!hasEnded) {
                step.run();
            }
        });
    }

    /** Adds a step that runs if the watch is still doing this work. */
    void addIfCurrent(Object work, Runnable step) {
        add(() -> {
            if (work.equals(current)) {
                step.run();
            }
        });
    }

    /** Adds a step that also runs after the end. */
    void addCleanUp(Runnable step) {
        serial.execute(step);
    }

    /** Adds a failure that has happened outside of the steps. */
    void addFailure(Throwable cause) {
        serial.execute(() -> failed(cause));
    }

    private void failed(Throwable cause) {
        if (hasEnded) {
            Futures.log(cause);
        } else {
            onFailure.accept(cause);
        }
    }

    /** Returns whether the watch may begin other work. */
    boolean isIdle() {
        return !hasEnded && current == null;
    }

    void doing(Object work, Runnable stop) {
        current = work;
        stopCurrent = stop;
    }

    void stopCurrent() {
        Runnable stop = stopCurrent;
        current = null;
        stopCurrent = () -> {};
        stop.run();
    }

    /** Stops the current work, and drops all later steps. */
    void end() {
        hasEnded = true;
        stopCurrent();
    }
}
