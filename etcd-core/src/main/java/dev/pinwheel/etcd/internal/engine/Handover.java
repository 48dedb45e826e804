package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.callback.ThreadPool;
import dev.pinwheel.etcd.internal.runtime.Caller;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.spi.VirtualThreadPolicy;
import dev.pinwheel.etcd.spi.support.VirtualThreads;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies a transport's {@link VirtualThreadPolicy}, and owns the platform threads that call the transport for threads
 * that {@linkplain #mayStarve may starve}. Those threads start on demand. Thread-safe.
 */
public class Handover {
    /** Whether a virtual thread that blocks inside {@code synchronized} keeps its carrier thread. */
    public static final boolean MONITORS_PIN = Runtime.version().feature() < 24;

    /** Steps don't block, but with a direct callback executor they can run the application's code, which might. */
    private static final Duration MAX_CLOSE_WAIT = Duration.ofSeconds(5);

    private final VirtualThreadPolicy policy;
    private final ClientRuntime runtime;
    private final Queue<Runnable> steps = new ConcurrentLinkedQueue<>();
    private final ThreadPool stepRunner;
    private final ThreadPool standIns;
    private volatile @Nullable Thread running; // The thread that is running steps.

    Handover(VirtualThreadPolicy policy, ClientRuntime runtime) {
        this.policy = policy;
        this.runtime = runtime;
        this.stepRunner = new ThreadPool(1, runtime.threads("etcd-handover"), runtime);
        this.standIns = new ThreadPool(Integer.MAX_VALUE, runtime.threads("etcd-stand-in"), runtime);
    }

    VirtualThreadPolicy policy() {
        return policy;
    }

    /** Returns whether the policy allows handovers, and Java is older than 24. */
    boolean isEnabled() {
        return MONITORS_PIN && policy != VirtualThreadPolicy.RUN_ON_CALLER;
    }

    /**
     * Returns whether the current thread is virtual, and Java is older than 24. Once such a thread has parked, it may
     * not run again until pinned threads have finished their calls. So no other call may ever wait for it.
     */
    boolean mayStarve() {
        return MONITORS_PIN && VirtualThreads.isCurrent();
    }

    /**
     * Returns whether the current thread may run work that other threads wait for, such as its blocking call's
     * exchanges. A starved thread would keep the call's permit, because it has to run in order to release it.
     */
    public boolean allowsCallerToRun() {
        return policy == VirtualThreadPolicy.RUN_ON_CALLER || !mayStarve();
    }

    /**
     * Returns whether the current thread must not call the transport at all. If it starved at one of the HTTP library's
     * locks, it would block every thread that queues behind it.
     */
    boolean isRequired() {
        return policy == VirtualThreadPolicy.HAND_OVER && mayStarve();
    }

    /** Runs a step on a platform thread, after all earlier steps. The step must not block. */
    void execute(Runnable step) {
        steps.add(step);
        stepRunner.execute(() -> {
            running = Thread.currentThread();
            runSteps();
            running = null;
        });
    }

    private void runSteps() {
        for (Runnable step = steps.poll(); step != null; step = steps.poll()) {
            Futures.guard(step, Futures::log);
        }
    }

    /** Runs a blocking exchange on its own platform thread. */
    void executeBlocking(Runnable exchange) {
        standIns.execute(exchange);
    }

    /** Runs blocking work on its own platform thread, and waits for it. Forwards an interrupt to that thread. */
    public <T> T call(Supplier<T> work) {
        if (Thread.currentThread().isInterrupted()) {
            return work.get(); // Fails without sending anything.
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        FutureTask<Boolean> task = new FutureTask<>(
                () -> {
                    started.complete(true);
                    Futures.guard(() -> result.complete(work.get()), result::completeExceptionally);
                },
                true);
        standIns.execute(task);
        Caller caller = new Caller(Runnable::run, runtime);
        // A task that is cancelled before it starts would never produce a result.
        caller.onInterrupt(why -> Futures.onSuccess(started, yes -> task.cancel(true)));
        return caller.await(result);
    }

    /** Closes the transport after the queued steps have run. It may still cancel their requests before sending them. */
    void close(Runnable closeTransport) {
        boolean isClosed = false;
        if (Thread.currentThread().equals(running)) {
            runSteps();
        } else if (isRequired()) {
            isClosed = executeAndWait(closeTransport);
        } else if (!steps.isEmpty() || running != null) {
            executeAndWait(() -> {});
        }
        stepRunner.close();
        standIns.close();
        if (!isClosed) {
            closeTransport.run();
        }
    }

    /** Returns whether the step has finished in time. Waits even if the thread's interrupt flag is already set. */
    private boolean executeAndWait(Runnable step) {
        CompletableFuture<Boolean> finished = new CompletableFuture<>();
        execute(step);
        execute(() -> finished.complete(true));
        boolean isInterrupted = Thread.interrupted();
        try {
            return runtime.await(finished, MAX_CLOSE_WAIT.toNanos());
        } catch (InterruptedException interrupt) {
            isInterrupted = true;
            return false;
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
