package dev.pinwheel.etcd.internal.callback;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Predicate;

/**
 * Detects tasks that a {@link ThreadPoolExecutor} has dropped under one of the JDK's two discard policies. Ignores
 * pools with a custom rejection handler, which may resubmit a task later.
 */
final class DiscardedTasks {
    private static final Set<Class<?>> POLICIES =
            Set.of(ThreadPoolExecutor.DiscardPolicy.class, ThreadPoolExecutor.DiscardOldestPolicy.class);

    private DiscardedTasks() {}

    /** Returns a test for whether a submitted task that has not started is currently missing from the pool's queue. */
    static Predicate<Task> missingFrom(Executor executor) {
        if (!(executor instanceof ThreadPoolExecutor pool)
                || !POLICIES.contains(pool.getRejectedExecutionHandler().getClass())) {
            return _ -> false;
        }
        if (pool.getClass() == ThreadPoolExecutor.class) {
            Set<Runnable> queued = new HashSet<>(pool.getQueue());
            return task -> !queued.contains(task);
        }
        // A subclass may wrap its tasks, so only an empty queue and an idle thread show that a task is gone.
        boolean isIdle = pool.getQueue().isEmpty() && pool.getActiveCount() < pool.getMaximumPoolSize();
        return _ -> isIdle;
    }
}
