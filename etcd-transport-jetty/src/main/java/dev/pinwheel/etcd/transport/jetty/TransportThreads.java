package dev.pinwheel.etcd.transport.jetty;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;

/**
 * Creates a transport's threads with the user's factory (T7.5). Also tracks them, so that a transport thread that calls
 * {@code close()} does not wait for itself to exit (T4.6).
 */
final class TransportThreads implements ThreadFactory {
    private final ThreadFactory users;
    private final Set<Thread> running = ConcurrentHashMap.newKeySet();

    TransportThreads(ThreadFactory users) {
        this.users = users;
    }

    @Override
    public Thread newThread(Runnable task) {
        return users.newThread(() -> {
            running.add(Thread.currentThread());
            try {
                task.run();
            } finally {
                running.remove(Thread.currentThread());
            }
        });
    }

    boolean isCurrent() {
        return running.contains(Thread.currentThread());
    }
}
