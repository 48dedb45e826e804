package dev.pinwheel.etcd.benchmarks.driver;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** How the driver keeps calls in flight. */
enum Mode {
    /** Blocking calls, each on its own platform thread. */
    SYNC,
    /** Futures. */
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

    /** Returns threads without a limit: virtual ones in that mode, or else platform threads. */
    ExecutorService newThreads() {
        if (this != VIRTUAL) {
            return Executors.newCachedThreadPool(task -> {
                Thread thread = new Thread(task, "bench");
                thread.setDaemon(true);
                return thread;
            });
        }
        try { // The drivers are compiled for Java 17, which has no API for virtual threads.
            return (ExecutorService)
                    Executors.class.getMethod("newVirtualThreadPerTaskExecutor").invoke(null);
        } catch (ReflectiveOperationException missing) {
            throw new IllegalStateException("virtual threads need JDK 21 or later; set JAVA_HOME", missing);
        }
    }
}
