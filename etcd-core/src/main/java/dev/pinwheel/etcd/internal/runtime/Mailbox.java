package dev.pinwheel.etcd.internal.runtime;

import static java.util.Objects.requireNonNull;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks one after the other, in order. Each task sees the effects of those before it. Thread-safe.
 *
 * <p>If a task throws, the handler for failures runs in its place in the order, and the later tasks still run. The
 * handler has to end the work that the task belongs to.
 */
public final class Mailbox implements Executor {
    private static final long TIME_SLICE = TimeUnit.MILLISECONDS.toNanos(10);

    private final Executor executor;
    private final LongSupplier clock; // Stands still if the tasks need not share the threads.
    private final Consumer<Throwable> onFailure;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();

    private Mailbox(Executor executor, LongSupplier clock, Consumer<Throwable> onFailure) {
        this.executor = executor;
        this.clock = clock;
        this.onFailure = requireNonNull(onFailure, "onFailure");
    }

    /** Has no thread: the one that adds a task to the empty mailbox runs it, and all that arrive meanwhile. */
    public Mailbox(Consumer<Throwable> onFailure) {
        this(Runnable::run, () -> 0, onFailure);
    }

    /**
     * Shares the threads of an executor with others: after some milliseconds, the tasks that are still waiting queue up
     * again.
     */
    public static Mailbox sharing(Executor threads, ClientRuntime runtime, Consumer<Throwable> onFailure) {
        return new Mailbox(threads, runtime::nanoTime, onFailure);
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (waiting.getAndIncrement() == 0) {
            executor.execute(this::runAll);
        }
    }

    private void runAll() {
        long start = clock.getAsLong();
        while (true) {
            Futures.guard(tasks.remove(), onFailure);
            if (waiting.decrementAndGet() == 0) {
                return;
            }
            if (clock.getAsLong() - start >= TIME_SLICE) {
                if (tryYield()) {
                    return;
                }
                start = clock.getAsLong();
            }
        }
    }

    /**
     * Resubmits the remaining tasks to the executor. Returns false if the executor runs tasks inline, like
     * {@code Runnable::run}. The caller then has to continue its loop, because recursion would overflow the stack.
     */
    private boolean tryYield() {
        AtomicReference<@Nullable Thread> submitting = new AtomicReference<>(Thread.currentThread());
        executor.execute(() -> {
            boolean isInline = submitting.compareAndSet(Thread.currentThread(), null);
            if (!isInline) {
                runAll();
            }
        });
        return submitting.getAndSet(null) != null;
    }
}
