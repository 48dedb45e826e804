package dev.pinwheel.etcd.internal.runtime;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A thread that waits for a future. Meanwhile it runs the exchanges of the work (T2.8) and what follows them. This
 * avoids the switch between threads, which is most of the latency of a call.
 *
 * <p>Deadlines and cancellations never pass through its queue: the thread may be inside the exchange that they have to
 * end (F12). An interrupt ends the current step and not the future, which still brings the outcome.
 */
public final class Caller implements Interruptible {

    /** Follows "was cancelled, because ". */
    public static final String INTERRUPTED = "its thread was interrupted";

    private final ClientRuntime runtime;
    private final Thread thread = Thread.currentThread();
    private final Executor fallback;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private volatile boolean isOver;
    private @Nullable Throwable failure; // Written before isOver.

    // Only the waiting thread uses the fields below.
    private @Nullable Runnable endStep;
    private boolean wasInterrupted;

    /** The current thread. {@code fallback} gets the tasks that come after the wait (E13). */
    public Caller(Executor fallback, ClientRuntime runtime) {
        this.runtime = runtime;
        this.fallback = fallback;
    }

    /** Returns the result of the work, or throws its exception. After an interrupt, the thread's flag is set (E1). */
    public <T> T await(CompletableFuture<T> work) {
        Futures.whenDone(work, (value, thrown) -> {
            failure = thrown;
            isOver = true;
            wake();
        });
        try {
            while (!isOver || !tasks.isEmpty()) {
                runNext();
            }
        } catch (Throwable broken) {
            abandon(work);
            throw broken;
        } finally {
            isOver = true;
            if (wasInterrupted) {
                thread.interrupt();
            }
        }
        if (failure instanceof Error error) {
            throw error;
        } else if (failure != null) {
            throw Futures.unchecked(failure);
        }
        return work.join();
    }

    /** A task has thrown. The work must not go on without its caller, and needs its other tasks in order to end. */
    private void abandon(CompletableFuture<?> work) {
        isOver = true;
        work.cancel(true);
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            fallback.execute(task);
        }
    }

    private void runNext() {
        Runnable end = endStep;
        wasInterrupted |= Thread.interrupted();
        if (wasInterrupted && end != null) {
            endStep = null;
            end.run(); // Before an exchange in the queue, which then ends without being sent.
        }
        Runnable task = tasks.poll();
        if (task != null) {
            task.run();
        } else if (!isOver) {
            runtime.parkApplication(() -> isOver || !tasks.isEmpty(), ClientRuntime.FOR_EVER);
        }
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (!isOver) {
            wake();
        } else if (tasks.remove(task)) {
            fallback.execute(task);
        }
    }

    private void wake() {
        if (!isCurrent()) {
            runtime.unpark(thread);
        }
    }

    /**
     * Runs an exchange after the current task, so that exchanges do not nest. Returns false if another thread asks:
     * this one may still be inside an exchange that was given up.
     */
    public boolean accepts(Runnable exchange) {
        return isCurrent() && !isOver && !isInterrupted() && tasks.add(exchange);
    }

    @Override
    public void onInterrupt(Consumer<String> end) {
        endStep = () -> end.accept(INTERRUPTED);
    }

    /** Whether this is the thread that runs now. */
    public boolean isCurrent() {
        return Thread.currentThread().equals(thread);
    }

    /** Whether this is the thread that runs now, and was interrupted. */
    public boolean isInterrupted() {
        return isCurrent() && (wasInterrupted || thread.isInterrupted());
    }
}
