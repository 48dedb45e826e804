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

        /** Waits until {@link #wake} is called, or was called since the last time. May return earlier. */
        void await();

        /** Ends the wait of the thread. Any thread may call this. */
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

    /** Creates an executor that keeps its tasks until {@link #run} is called. */
    public ExchangeThread() {
        this(PARKED);
    }

    /** Creates an executor whose thread does something useful while it waits, such as reading from a connection. */
    public ExchangeThread(Waiting waiting) {
        this.waiting = requireNonNull(waiting, "waiting");
    }

    /** Runs the task at once if called on the exchange's thread, and otherwise as soon as that thread is free. */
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
     * Makes the current thread the exchange's until the exchange has ended. An interrupt cancels the exchange. The
     * thread's interrupt flag stays set, also while the listener is called, so that the listener can see the reason.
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

    /** Sets the flag again only when there is something to do, because setting it also ends the next wait. */
    private void awaitDespiteInterrupt(SerialExchange exchange) {
        while (tasks.isEmpty() && !exchange.isEnded()) {
            Thread.interrupted(); // A thread whose flag is set cannot wait.
            waiting.await();
        }
        Thread.currentThread().interrupt();
    }
}
