package dev.pinwheel.etcd.internal.stream;

import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of one {@link Source} in order, and knows what the source is doing: one thing at a time, such as a
 * read, a pause or a poll. The results of anything else are dropped. Any thread may add steps; only steps may call the
 * other methods.
 */
public final class SourceSteps {
    private final Consumer<Throwable> onFailure;
    private final Mailbox serial = new Mailbox(this::failed);
    private boolean hasEnded;
    private @Nullable Object current;
    private Runnable stopCurrent = () -> {};
    private Timer.Task timeout = Timer.Task.NEVER;

    /**
     * No step has run yet.
     *
     * @param onFailure gets what a step throws, and has to end the source
     */
    public SourceSteps(Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
    }

    /** Adds a step that runs unless the source has ended. */
    public void add(Runnable step) {
        serial.execute(() -> {
            if (!hasEnded) {
                step.run();
            }
        });
    }

    /** Adds a step that runs if the source is still doing this work. */
    public void addIfCurrent(Object work, Runnable step) {
        add(() -> {
            if (work.equals(current)) {
                step.run();
            }
        });
    }

    /** Adds a step that also runs after the end. */
    public void addCleanUp(Runnable step) {
        serial.execute(step);
    }

    /** Adds a failure that has happened outside of the steps. */
    public void addFailure(Throwable cause) {
        serial.execute(() -> failed(cause));
    }

    private void failed(Throwable cause) {
        if (hasEnded) {
            Futures.log(cause);
        } else {
            onFailure.accept(cause);
        }
    }

    /** Returns whether the source may begin other work. */
    public boolean isIdle() {
        return !hasEnded && current == null;
    }

    /** Returns what the source is doing; null if nothing. */
    public @Nullable Object current() {
        return current;
    }

    /** The source begins some work, which {@code stop} ends early. */
    public void doing(Object work, Runnable stop) {
        current = work;
        stopCurrent = stop;
    }

    /** The source begins to wait for a future, and goes on with one of two steps. */
    public <T> void follow(CompletableFuture<T> work, Consumer<T> then, Consumer<Throwable> orElse) {
        doing(work, () -> work.cancel(true));
        Futures.whenDone(
                work,
                (value, failure) -> addIfCurrent(work, () -> {
                    forgetCurrent();
                    if (failure == null) {
                        then.accept(value);
                    } else {
                        orElse.accept(failure);
                    }
                }));
    }

    /** The source pauses before it begins other work. */
    public void pause(Timer timer, Duration time, Runnable then) {
        if (time.isZero()) {
            then.run();
        } else {
            Object pause = new Object();
            doing(pause, () -> {});
            after(timer, time, pause, then);
        }
    }

    /** Runs a step after a delay, if the source is still doing this work. Replaces the last such step. */
    public void after(Timer timer, Duration delay, Object work, Runnable step) {
        timeout.cancel();
        timeout = timer.after(delay, () -> addIfCurrent(work, step));
    }

    public void stopCurrent() {
        Runnable stop = stopCurrent;
        forgetCurrent();
        stop.run();
    }

    private void forgetCurrent() {
        current = null;
        stopCurrent = () -> {};
        timeout.cancel();
        timeout = Timer.Task.NEVER;
    }

    /** Stops the current work, and drops all later steps. Throws nothing. */
    public void end() {
        hasEnded = true;
        Futures.guard(this::stopCurrent, Futures::log);
    }
}
