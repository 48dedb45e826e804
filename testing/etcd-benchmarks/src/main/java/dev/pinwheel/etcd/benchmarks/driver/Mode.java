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
        return this == VIRTUAL
                ? Executors.newVirtualThreadPerTaskExecutor()
                : Executors.newCachedThreadPool(
                        Thread.ofPlatform().name("bench").daemon().factory());
    }
}
