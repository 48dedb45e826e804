package dev.pinwheel.etcd.tests.simulation.world;

import java.io.Serial;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** A real thread that runs only when the {@link Scheduler} gives it the turn. */
final class SimulatedThread extends Thread {
    private static final int MAX_IGNORED_ENDS = 5;

    /** A quarter of the usual size, so that hundreds of calls show a recursion that would take thousands. */
    private static final long STACK_SIZE = 256 * 1024;

    private final Scheduler scheduler;
    private final Application owner;
    private final Runnable task;
    private long wakeAt;
    private boolean hasPermit;
    private boolean isInterruptPending;
    private final AtomicInteger ignoredEnds = new AtomicInteger();

    /** Unwinds the threads that still wait when their world ends. */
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
        setUncaughtExceptionHandler((thread, failure) -> scheduler.report(failure));
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // Only the thread that has the turn calls it.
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
            scheduler.remove(this);
        }
    }

    /** Sets the real flag only when this thread has the turn, because it would end the wait for the turn. */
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

    /** Lets other threads run, even if this one need not wait. */
    void parkUntil(long time) {
        isInterruptPending |= interrupted();
        wakeAt = hasPermit || isInterruptPending ? 0 : time;
        scheduler.handOver();
        awaitTurn();
        hasPermit = false;
        wakeAt = 0;
    }

    private void awaitTurn() {
        // A loop that catches everything would spin after the end.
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
