package dev.pinwheel.etcd.internal.runtime;

import static java.util.Objects.requireNonNull;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A serial executor: runs tasks one at a time, in order. Each task sees the effects of earlier tasks. Thread-safe.
 *
 * <p>If a task throws, {@code onFailure} runs before the next task, and later tasks still run. {@code onFailure} must
 * fail the work that the task belongs to.
 */
public final class Mailbox implements Executor {
    private static final long TIME_SLICE = TimeUnit.MILLISECONDS.toNanos(10);

    private final Executor executor;
    private final LongSupplier clock; // Constant if this mailbox never has to yield its thread.
    private final Consumer<Throwable> onFailure;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();

    // With a full heap, an executor can throw before or after it has queued the runner. The next task then submits the
    // runner again, and needsRunner lets only one of them run.
    private final Runnable runner = this::runIfNeeded;
    private final AtomicBoolean needsRunner = new AtomicBoolean();
    private volatile boolean hasFailedToSubmit;

    private Mailbox(Executor executor, LongSupplier clock, Consumer<Throwable> onFailure) {
        this.executor = executor;
        this.clock = clock;
        this.onFailure = requireNonNull(onFailure, "onFailure");
    }

    /**
     * Creates a mailbox without an executor. The thread that adds a task to the empty mailbox runs that task, and any
     * others that arrive in the meantime.
     */
    public Mailbox(Consumer<Throwable> onFailure) {
        this(Runnable::run, () -> 0, onFailure);
    }

    /**
     * Creates a mailbox that runs on a shared executor. To avoid starving other users of the executor, it yields its
     * thread after each {@code TIME_SLICE} and resubmits the remaining tasks.
     */
    public static Mailbox sharing(Executor threads, ClientRuntime runtime, Consumer<Throwable> onFailure) {
        return new Mailbox(threads, runtime::nanoTime, onFailure);
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (waiting.getAndIncrement() == 0) {
            needsRunner.set(true);
            submit();
        } else if (hasFailedToSubmit) {
            hasFailedToSubmit = false;
            submit();
        }
    }

    private void submit() {
        try {
            executor.execute(runner);
        } catch (VirtualMachineError full) {
            hasFailedToSubmit = true;
            throw full;
        }
    }

    private void runIfNeeded() {
        if (needsRunner.compareAndSet(true, false)) {
            runAll();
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
     * {@code Runnable::run}. The caller then has to continue its loop, because recursion would overflow the stack. It
     * also has to continue if the heap is too full to resubmit.
     */
    private boolean tryYield() {
        needsRunner.set(true);
        try {
            AtomicReference<@Nullable Thread> submitting = new AtomicReference<>(Thread.currentThread());
            executor.execute(() -> {
                boolean isInline = submitting.compareAndSet(Thread.currentThread(), null);
                if (!isInline) {
                    runIfNeeded();
                }
            });
            if (submitting.getAndSet(null) != null) {
                return true;
            }
        } catch (VirtualMachineError full) {
            Futures.log(full);
        }
        return !needsRunner.compareAndSet(true, false);
    }
}
