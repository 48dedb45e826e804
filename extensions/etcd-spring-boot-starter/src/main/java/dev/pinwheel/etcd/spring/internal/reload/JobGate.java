package dev.pinwheel.etcd.spring.internal.reload;

import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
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

    JobGate(Executor scheduler) {
        this.scheduler = scheduler;
    }

    /** Returns the task to schedule. It calls {@code lookup} only while the gate is open and {@code isReady}. */
    Runnable guard(
            Object target,
            Method method,
            @Nullable String qualifier,
            BooleanSupplier isReady,
            Supplier<Runnable> lookup) {
        return new Guarded(target, method, qualifier, isReady, lookup);
    }

    /** Call {@link #resume} afterwards. */
    void closeDuring(Runnable work) {
        trial.writeLock().lock();
        try {
            work.run();
        } finally {
            trial.writeLock().unlock();
        }
    }

    boolean isClosed() {
        return trial.isWriteLocked();
    }

    void resume() {
        for (Guarded job : due) {
            if (!isClosed() && job.isReady.getAsBoolean()) {
                scheduler.execute(job.lateRun());
            }
        }
    }

    /** Extends Spring's type, because schedulers read its qualifier, and ShedLock its method's annotations. */
    private final class Guarded extends ScheduledMethodRunnable {
        private final BooleanSupplier isReady;
        private final Supplier<Runnable> lookup;
        private boolean isRunningLate;

        Guarded(
                Object target,
                Method method,
                @Nullable String qualifier,
                BooleanSupplier isReady,
                Supplier<Runnable> lookup) {
            super(target, method, qualifier, () -> ObservationRegistry.NOOP);
            this.isReady = isReady;
            this.lookup = lookup;
        }

        @Override
        public void run() {
            synchronized (this) {
                if (isRunningLate) {
                    return; // The scheduler doesn't know that the late run is the same job, and would overlap them.
                }
                due.add(this);
            }
            runIfDue(false);
        }

        Runnable lateRun() {
            return new ScheduledMethodRunnable(
                    getTarget(), getMethod(), getQualifier(), () -> ObservationRegistry.NOOP) {
                @Override
                public void run() {
                    runIfDue(true);
                }
            };
        }

        private void runIfDue(boolean isLate) {
            if (!isReady.getAsBoolean() || !trial.readLock().tryLock()) {
                return;
            }
            Runnable run;
            try {
                run = lookup.get(); // If the bean fails, the run stays due.
            } finally {
                trial.readLock().unlock();
            }
            synchronized (this) {
                if (!due.remove(this)) {
                    return;
                }
                isRunningLate = isLate;
            }
            try {
                run.run();
            } finally {
                synchronized (this) {
                    isRunningLate &= !isLate;
                }
            }
        }
    }
}
