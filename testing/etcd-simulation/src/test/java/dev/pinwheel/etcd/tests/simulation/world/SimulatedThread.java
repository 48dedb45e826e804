package dev.pinwheel.etcd.tests.simulation.world;

import java.io.Serial;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** A real thread that runs only when the {@link Scheduler} selects it. */
final class SimulatedThread extends Thread {
    private static final int MAX_IGNORED_ENDS = 5;

    /**
     * A quarter of the default stack size, so that unbounded recursion overflows after hundreds of calls instead of
     * thousands.
     */
    private static final long STACK_SIZE = 256 * 1024;

    private final Scheduler scheduler;
    private final Application owner;
    private final Runnable task;
    private long wakeAt;
    private boolean hasPermit;
    private boolean isInterruptPending;
    private volatile boolean hasEnded;
    private final AtomicInteger ignoredEnds = new AtomicInteger();

    /** Thrown to unwind threads that are still waiting when the simulation ends. */
    private static final class WorldEnded extends Error {
        @Serial
        private static final long serialVersionUID = 1;

        WorldEnded() {
            super("the simulated world has ended", null, false, false);
        }
    }

    SimulatedThread(Scheduler scheduler, Application owner, String name, Runnable task) {
        super(null, null, name, STACK_SIZE);
        this.scheduler = scheduler;
        this.owner = owner;
        this.task = task;
        setDaemon(true);
        setUncaughtExceptionHandler((_, failure) -> scheduler.report(failure));
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // Only one simulated thread runs at a time.
    public void start() {
        if (scheduler.add(this)) {
            super.start();
        }
    }

    @Override
    public void run() {
        try {
            awaitTurn();
            task.run();
        } catch (Throwable failure) {
            if (!scheduler.hasEnded()) {
                getUncaughtExceptionHandler().uncaughtException(this, failure);
            }
        } finally {
            hasEnded = true; // The real thread ends a moment later, while the next one is already running.
            scheduler.remove(this);
        }
    }

    /**
     * Defers the real interrupt until this thread is next scheduled, because the interrupt flag would wake it too
     * early.
     */
    @Override
    public void interrupt() {
        if (currentThread() == this) {
            super.interrupt();
        } else {
            isInterruptPending = true;
            wakeAt = 0;
        }
    }

    @Override
    public boolean isInterrupted() {
        return isInterruptPending || super.isInterrupted();
    }

    @Override
    public State getState() {
        if (super.getState() == State.NEW) {
            return State.NEW;
        } else if (hasEnded) {
            return State.TERMINATED;
        }
        return wakeAt == 0 ? State.RUNNABLE : wakeAt == Scheduler.NEVER ? State.WAITING : State.TIMED_WAITING;
    }

    Application owner() {
        return owner;
    }

    /** Returns when this thread can run again. */
    long readyAt() {
        return Math.max(wakeAt, owner.pausedUntil());
    }

    boolean ignoresEnd() {
        return ignoredEnds.get() > MAX_IGNORED_ENDS;
    }

    void wakeAt(long time) {
        wakeAt = time;
    }

    void unpark() {
        hasPermit = true;
        wakeAt = 0;
    }

    /** Parks until the given time. Always yields to the scheduler, even if this thread could continue immediately. */
    void parkUntil(long time) {
        isInterruptPending |= interrupted();
        wakeAt = hasPermit || isInterruptPending ? 0 : time;
        scheduler.handOver();
        awaitTurn();
        hasPermit = false;
        wakeAt = 0;
    }

    private void awaitTurn() {
        // Park forever if this thread keeps catching WorldEnded, because it would otherwise spin.
        while (!scheduler.hasTurn(this) || ignoresEnd()) {
            LockSupport.park(this);
        }
        if (scheduler.hasEnded()) {
            ignoredEnds.incrementAndGet();
            throw new WorldEnded();
        }
        if (isInterruptPending) {
            isInterruptPending = false;
            super.interrupt();
        }
    }
}
