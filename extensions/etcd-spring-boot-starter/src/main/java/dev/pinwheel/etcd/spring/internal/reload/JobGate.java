package dev.pinwheel.etcd.spring.internal.reload;

import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

/**
 * Delays the runs of jobs while a change is on trial or their bean is failing. A delayed run is submitted again instead
 * of waiting, because Boot's scheduler has one thread. A job that misses several runs makes up one. Thread-safe.
 */
final class JobGate {
    private final ReentrantReadWriteLock trial = new ReentrantReadWriteLock();
    private final Set<Guarded> due = ConcurrentHashMap.newKeySet();
    private final Executor scheduler;

    /** A scheduler takes a late run or a rescheduled job for another job, so it would let them overlap. */
    private enum State {
        ON_TIME,
        /** The run in progress also counts for those that become due meanwhile. */
        RUNNING_LATE,
        /** The next run waits for the one in progress. */
        RESCHEDULED
    }

    JobGate(Executor scheduler) {
        this.scheduler = scheduler;
    }

    void closeDuring(Runnable work, Runnable onOpen) {
        trial.writeLock().lock();
        try {
            work.run();
        } finally {
            trial.writeLock().unlock();
            onOpen.run();
        }
    }

    boolean isClosed() {
        return trial.isWriteLocked();
    }

    void resume() {
        due.forEach(Guarded::submitIfDue);
    }

    @SuppressWarnings("ReferenceEquality") // Equal beans can still be different beans.
    void dropRunsOf(Object target) {
        due.removeIf(task -> task.getTarget() == target);
    }

    /** Extends Spring's type, because schedulers read its qualifier, and ShedLock its method's annotations. */
    final class Guarded extends ScheduledMethodRunnable {
        private final Supplier<@Nullable Runnable> lookup;
        private State state = State.ON_TIME;
        private int running;

        /** Whether a run has become due under the current schedule. */
        volatile boolean hasFired;

        /** Calls {@code lookup} only while the gate is open. If it returns null or throws, the run stays due. */
        Guarded(Object target, Method method, @Nullable String qualifier, Supplier<@Nullable Runnable> lookup) {
            super(target, method, qualifier, () -> ObservationRegistry.NOOP);
            this.lookup = lookup;
        }

        synchronized void onRescheduled() {
            state = State.RESCHEDULED;
            hasFired = false;
        }

        @Override
        public void run() {
            synchronized (this) {
                hasFired = true;
                if (state == State.RUNNING_LATE) {
                    return;
                }
                due.add(this);
            }
            runIfDue(false);
        }

        private void submitIfDue() {
            if (due.contains(this) && !isClosed()) {
                scheduler.execute(
                        new ScheduledMethodRunnable(
                                getTarget(), getMethod(), getQualifier(), () -> ObservationRegistry.NOOP) {
                            @Override
                            public void run() {
                                runIfDue(true);
                            }
                        });
            }
        }

        private void runIfDue(boolean isLate) {
            if (!trial.readLock().tryLock()) {
                return;
            }
            Runnable run;
            try {
                run = lookup.get();
            } finally {
                trial.readLock().unlock();
            }
            synchronized (this) {
                if (run == null || (state != State.ON_TIME && running > 0) || !due.remove(this)) {
                    return;
                }
                state = isLate ? State.RUNNING_LATE : state;
                running++;
            }
            try {
                run.run();
            } finally {
                synchronized (this) {
                    state = --running == 0 ? State.ON_TIME : state;
                }
                submitIfDue();
            }
        }
    }
}
