package dev.pinwheel.etcd.spi.support;

import static java.util.Objects.requireNonNull;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks and signals of one exchange on one thread, for example the caller's. The thread waits for them until
 * the exchange has ended. Pass it to {@link OpenExchanges#start(dev.pinwheel.etcd.spi.ResponseListener, Executor)}.
 *
 * <p>Thread-safe.
 */
public final class ExchangeThread implements Executor {

    /** How the thread waits while there is no task. */
    public interface Waiting {

        /**
         * Blocks until {@link #wake} is called. Returns immediately if it was called since the previous wait. May
         * return spuriously.
         */
        void await();

        /** Wakes the waiting thread. May be called from any thread. */
        void wake(Thread waiting);
    }

    private static final Waiting PARKED = new Waiting() {
        @Override
        public void await() {
            LockSupport.park(this);
        }

        @Override
        public void wake(Thread waiting) {
            LockSupport.unpark(waiting);
        }
    };

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Waiting waiting;
    private volatile @Nullable Thread thread;

    /** Creates an executor that queues its tasks until {@link #run} is called. */
    public ExchangeThread() {
        this(PARKED);
    }

    /** Creates an executor whose thread does something useful while it waits, such as reading from a connection. */
    public ExchangeThread(Waiting waiting) {
        this.waiting = requireNonNull(waiting, "waiting");
    }

    /** Runs the task immediately if called on the exchange's thread, and otherwise as soon as that thread is free. */
    @Override
    public void execute(Runnable task) {
        if (thread == Thread.currentThread()) {
            task.run();
        } else {
            tasks.add(task);
            Thread sleeping = thread;
            if (sleeping != null) {
                waiting.wake(sleeping);
            }
        }
    }

    /**
     * Runs the exchange's tasks on the current thread until the exchange ends. An interrupt cancels the exchange. The
     * interrupt flag stays set, including during callbacks, so that the listener can tell why it was cancelled.
     */
    public void run(SerialExchange exchange) {
        Thread current = Thread.currentThread();
        thread = current;
        boolean cancelled = false;
        while (!exchange.isEnded()) {
            if (!cancelled && current.isInterrupted()) {
                cancelled = true;
                exchange.cancel();
            }
            Runnable task = tasks.poll();
            if (task != null) {
                task.run();
            } else if (cancelled) {
                awaitDespiteInterrupt(exchange);
            } else if (!exchange.isEnded()) {
                waiting.await();
            }
        }
        thread = null;
    }

    /**
     * Waits uninterruptibly for a task or for the exchange to end. Restores the interrupt flag only after the loop,
     * because setting the flag would make the next wait return immediately.
     */
    private void awaitDespiteInterrupt(SerialExchange exchange) {
        while (tasks.isEmpty() && !exchange.isEnded()) {
            Thread.interrupted(); // Clear the flag, or await() would return immediately.
            waiting.await();
        }
        Thread.currentThread().interrupt();
    }
}
