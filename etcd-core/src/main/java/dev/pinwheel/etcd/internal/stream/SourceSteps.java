package dev.pinwheel.etcd.internal.stream;

import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of one {@link Source} serially, and tracks its <i>current work</i>: the single read, delay or poll in
 * progress. Results from work that is no longer current are dropped. Any thread may call the {@code add} methods; the
 * other methods may be called only from within a step.
 */
public final class SourceSteps {
    private final Consumer<Throwable> onFailure;
    private final Mailbox serial = new Mailbox(this::failed);
    private boolean hasEnded;
    private @Nullable Object current;
    private Runnable stopCurrent = () -> {};
    private Timer.Task timeout = Timer.Task.NEVER;

    /**
     * Creates an idle instance.
     *
     * @param onFailure receives any exception that a step throws, and must end the source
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

    /** Adds a step that runs only if {@code work} is still the current work. */
    public void addIfCurrent(Object work, Runnable step) {
        add(() -> {
            if (work.equals(current)) {
                step.run();
            }
        });
    }

    /** Adds a step that runs even if the source has ended. */
    public void addCleanUp(Runnable step) {
        serial.execute(step);
    }

    /** Reports an exception from outside a step, which is handled as if a step had thrown it. */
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

    /** Returns whether the source can start new work: it has no current work and has not ended. */
    public boolean isIdle() {
        return !hasEnded && current == null;
    }

    /** Returns the current work, or null if there is none. */
    public @Nullable Object current() {
        return current;
    }

    /** Makes {@code work} the current work. {@code stop} is the action that cancels it. */
    public void doing(Object work, Runnable stop) {
        current = work;
        stopCurrent = stop;
    }

    /**
     * Makes a future the current work. When it completes, runs {@code then} on success or {@code orElse} on failure.
     */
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

    /** Runs {@code then} after a delay, or immediately if {@code time} is zero. The delay becomes the current work. */
    public void pause(Timer timer, Duration time, Runnable then) {
        if (time.isZero()) {
            then.run();
        } else {
            Object pause = new Object();
            doing(pause, () -> {});
            after(timer, time, pause, then);
        }
    }

    /** Runs a step after a delay, if {@code work} is still current. Cancels the timer of the previous delayed step. */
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

    /** Cancels the current work, and drops all later steps except cleanup steps. Never throws. */
    public void end() {
        hasEnded = true;
        Futures.guard(this::stopCurrent, Futures::log);
    }
}
