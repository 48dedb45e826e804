package dev.pinwheel.etcd.internal.stream;

import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.runtime.VitalTask;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of one {@link Source} serially, and tracks its <i>current work</i>: the single read, delay or poll in
 * progress. Results from work that is no longer current are dropped. Any thread may call the {@code add} methods; the
 * other methods may be called only from within a step.
 *
 * <p>If the heap is too full to add or run a step, no later step runs, and the source fails once there is room.
 */
public final class SourceSteps {
    private final Consumer<Throwable> onFailure;
    private final Mailbox serial = new Mailbox(this::addFailure);
    private final VitalTask finish;
    private volatile boolean hasEnded;
    private volatile @Nullable Throwable failure;
    private @Nullable Runnable lastStep;
    private @Nullable Object current;
    private Runnable stopCurrent = () -> {};
    private Timer.Task timeout = Timer.Task.NEVER;

    /**
     * Creates an idle instance.
     *
     * @param onFailure receives any exception that a step throws, and must end the source
     */
    public SourceSteps(Timer timer, Consumer<Throwable> onFailure) {
        this.finish = new VitalTask(timer, serial, this::finish);
        this.onFailure = onFailure;
    }

    /** Adds a step that runs unless the source has ended or failed. */
    public void add(Runnable step) {
        try {
            serial.execute(() -> {
                if (!hasEnded && failure == null) {
                    step.run();
                }
            });
        } catch (VirtualMachineError full) {
            addFailure(full);
        }
    }

    /** Adds a step that runs only if {@code work} is still the current work. */
    public void addIfCurrent(Object work, Runnable step) {
        try {
            add(() -> {
                if (work.equals(current)) {
                    step.run();
                }
            });
        } catch (VirtualMachineError full) {
            addFailure(full);
        }
    }

    /** Adds a step that runs even if the source has ended. */
    public void addCleanUp(Runnable step) {
        serial.execute(step);
    }

    /** Fails the source, as if a step had thrown the exception. Works even if the heap is full. */
    public void addFailure(Throwable cause) {
        if (hasEnded || failure != null) {
            Futures.log(cause);
        } else {
            failure = cause;
            finish.submit();
        }
    }

    private void finish() {
        Runnable step = lastStep;
        Throwable cause = failure;
        if (step != null) {
            end();
            VitalTask.isolate(step);
            lastStep = null;
        } else if (cause != null && hasEnded) {
            Futures.log(cause);
        } else if (cause != null) {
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
                (value, thrown) -> addIfCurrent(work, () -> {
                    forgetCurrent();
                    if (thrown == null) {
                        then.accept(value);
                    } else {
                        orElse.accept(thrown);
                    }
                }),
                this::addFailure);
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

    /** Cancels the current work, and drops all later steps except cleanup steps. */
    public void end() {
        hasEnded = true;
        Futures.guard(this::stopCurrent, Futures::log);
    }

    /** Like {@link #end}, but then runs a last step, which is repeated if it runs out of memory. */
    public void endWith(Runnable step) {
        hasEnded = true;
        lastStep = step;
        finish.run();
    }
}
