package dev.pinwheel.etcd.benchmarks.driver;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** How the driver runs concurrent calls. */
enum Mode {
    /** Blocking calls, each on its own platform thread. */
    SYNC,
    /** Asynchronous calls that return futures. */
    ASYNC,
    /** Blocking calls, each on its own virtual thread. */
    VIRTUAL;

    static Mode of(Options options) {
        return options.parse("--mode", "sync", name -> Options.named(Mode.class, name));
    }

    /** Runs a task on a new thread. */
    void startThread(Runnable task) {
        ExecutorService threads = newThreads();
        threads.execute(task);
        threads.shutdown();
    }

    /**
     * Returns an unbounded executor. It uses virtual threads in {@link #VIRTUAL} mode, and platform threads otherwise.
     */
    ExecutorService newThreads() {
        if (this != VIRTUAL) {
            return Executors.newCachedThreadPool(task -> {
                Thread thread = new Thread(task, "bench");
                thread.setDaemon(true);
                return thread;
            });
        }
        try { // Use reflection, because this code is compiled for Java 17, which has no virtual threads.
            return (ExecutorService)
                    Executors.class.getMethod("newVirtualThreadPerTaskExecutor").invoke(null);
        } catch (ReflectiveOperationException missing) {
            throw new IllegalStateException("virtual threads need JDK 21 or later; set JAVA_HOME", missing);
        }
    }
}
