package dev.pinwheel.etcd.internal.runtime;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A thread that is blocked on a future. While it waits, it runs the operation's exchanges (T2.8) and their
 * continuations itself. This avoids thread handoffs, which account for most of a call's latency.
 *
 * <p>Deadlines and cancellations never go through this thread's queue, because the thread may be blocked in the very
 * exchange that they have to abort (F12). An interrupt aborts the current step instead of cancelling the future, so the
 * future still reports the outcome.
 */
public final class Caller implements Interruptible {

    /** The cancellation reason for an interrupt. Messages put it after "because". */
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

    /** Wraps the current thread. Tasks submitted after the wait has ended run on {@code fallback} (E13). */
    public Caller(Executor fallback, ClientRuntime runtime) {
        this.runtime = runtime;
        this.fallback = fallback;
    }

    /**
     * Returns the result of {@code work}, or throws its exception. Restores the interrupt flag if the thread was
     * interrupted (E1).
     */
    public <T> T await(CompletableFuture<T> work) {
        Futures.whenDone(work, (_, thrown) -> {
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

    /**
     * Cancels {@code work} after a task has thrown, because it must not continue without its caller. The queued tasks
     * move to {@code fallback}, since {@code work} needs them in order to finish.
     */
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
            end.run(); // Abort before polling, so that a queued exchange is never sent.
        }
        Runnable task = tasks.poll();
        if (task != null) {
            task.run();
        } else if (!isOver) {
            runtime.parkApplication(() -> isOver || !tasks.isEmpty(), ClientRuntime.FOREVER);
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
     * Queues an exchange to run after the current task, so that exchanges do not nest. Returns false if the wait is
     * over or interrupted. Also returns false if called from another thread, because the waiting thread may still be
     * blocked in an abandoned exchange.
     */
    public boolean accepts(Runnable exchange) {
        return isCurrent() && !isOver && !isInterrupted() && tasks.add(exchange);
    }

    @Override
    public void onInterrupt(Consumer<String> end) {
        endStep = () -> end.accept(INTERRUPTED);
    }

    /** Returns whether the current thread is the waiting thread. */
    public boolean isCurrent() {
        return Thread.currentThread().equals(thread);
    }

    /** Returns whether the current thread is the waiting thread and has been interrupted. */
    public boolean isInterrupted() {
        return isCurrent() && (wasInterrupted || thread.isInterrupted());
    }
}
