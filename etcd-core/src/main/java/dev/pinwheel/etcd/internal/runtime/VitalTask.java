package dev.pinwheel.etcd.internal.runtime;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A task that a full heap can delay but not drop, such as reporting that a watch has failed. If it runs out of memory,
 * the timer resubmits it shortly, which takes no allocation to arrange. Create it before it is needed. Thread-safe.
 *
 * <p>The action must be safe to repeat, even after it has succeeded.
 *
 * <p>This class and its users catch {@link VirtualMachineError}, because the JVM can wrap an {@link OutOfMemoryError}
 * in an {@link InternalError} when it first links a lambda.
 */
public final class VitalTask implements Runnable {
    private final Timer timer;
    private final Executor executor;
    private final Runnable action;

    // The timer's queue of postponed tasks is linked through these fields, and guards them.
    @Nullable
    VitalTask next;

    boolean isPostponed;

    /** Creates a task whose retries run on the timer's thread. */
    public VitalTask(Timer timer, Runnable action) {
        this(timer, Runnable::run, action);
    }

    /** Creates a task whose retries run on the executor. */
    public VitalTask(Timer timer, Executor executor, Runnable action) {
        this.timer = timer;
        this.executor = executor;
        this.action = action;
    }

    /** Runs the action on this thread. */
    @Override
    public void run() {
        try {
            action.run();
        } catch (VirtualMachineError full) {
            timer.postpone(this);
        }
    }

    /** Runs the action on the executor. */
    public void submit() {
        try {
            executor.execute(this);
        } catch (VirtualMachineError full) {
            timer.postpone(this);
        }
    }

    /** Runs one part of an action, and logs what it throws. Rethrows only what makes the task retry. */
    public static void isolate(Runnable part) {
        try {
            part.run();
        } catch (StackOverflowError recursion) {
            Futures.log(recursion); // A retry would overflow again, for example while logging a callback's exception.
        } catch (VirtualMachineError full) {
            throw full;
        } catch (Throwable thrown) {
            Futures.log(thrown);
        }
    }
}
