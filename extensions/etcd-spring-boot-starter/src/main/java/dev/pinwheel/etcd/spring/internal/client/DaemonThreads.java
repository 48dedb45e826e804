package dev.pinwheel.etcd.spring.internal.client;

/** Creates the starter's own threads. */
public final class DaemonThreads {

    private DaemonThreads() {}

    /**
     * Returns a daemon thread that has not started. It serves the whole application, so it inherits no
     * {@link InheritableThreadLocal} from the request that happens to create it.
     */
    public static Thread newThread(String name, Runnable work) {
        Thread thread = new Thread(null, work, name, 0, false);
        thread.setContextClassLoader(Thread.currentThread().getContextClassLoader()); // Not inherited either.
        thread.setDaemon(true);
        return thread;
    }
}
