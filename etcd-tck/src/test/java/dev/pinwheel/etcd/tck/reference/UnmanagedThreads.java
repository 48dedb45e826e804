package dev.pinwheel.etcd.tck.reference;

/** Threads that do not come from the configured factory. */
final class UnmanagedThreads {
    private UnmanagedThreads() {}

    static Thread daemon(Runnable task) {
        return Thread.ofPlatform().name("of-its-own").daemon().unstarted(task);
    }

    static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
