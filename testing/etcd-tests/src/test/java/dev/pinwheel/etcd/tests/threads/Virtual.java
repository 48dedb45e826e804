package dev.pinwheel.etcd.tests.threads;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;

/** Starts virtual threads through reflection, because the tests are compiled for Java 17. */
final class Virtual {
    private Virtual() {}

    static ThreadFactory threads() {
        try {
            Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
            return (ThreadFactory) Class.forName("java.lang.Thread$Builder")
                    .getMethod("factory")
                    .invoke(builder);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("virtual threads need Java 21", e);
        }
    }

    static CompletableFuture<Void> run(Runnable task) {
        return CompletableFuture.runAsync(
                task, body -> threads().newThread(body).start());
    }

    /** Runs a task inside a monitor, as a cache runs its loader. */
    static void pinned(Runnable task) {
        new ConcurrentHashMap<String, String>().computeIfAbsent("key", key -> {
            task.run();
            return key;
        });
    }
}
