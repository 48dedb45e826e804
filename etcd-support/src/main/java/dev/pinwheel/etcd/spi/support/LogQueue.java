package dev.pinwheel.etcd.spi.support;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes log lines in order on a daemon thread. That thread, and the shutdown hook that waits for it, exist only while
 * there are lines to write, so an idle queue keeps no class loader alive. Thread-safe.
 */
final class LogQueue {
    /** Enough for a burst in which thousands of leases are lost at once. */
    static final int MAX_LINES = 10_000;

    /** Enough for a working logger on a throttled CPU, and a small part of a typical shutdown grace period. */
    private static final Duration MAX_FLUSH_TIME = Duration.ofSeconds(2);

    private final System.Logger dropWarnings;

    // These fields are guarded by this queue's monitor.
    private final Queue<Runnable> lines = new ArrayDeque<>();
    private long dropped;
    private @Nullable Writer writer;

    LogQueue(System.Logger dropWarnings) {
        this.dropWarnings = dropWarnings;
    }

    /** Queues the task that writes a line. Never blocks. */
    void add(Runnable line) {
        Writer created = enqueue(line);
        if (created != null) {
            created.start(); // Starting a thread is slow, and other callers would queue at the monitor meanwhile.
        }
    }

    /** Returns the writer that the caller has to start, or null if there already is one. */
    private synchronized @Nullable Writer enqueue(Runnable line) {
        if (lines.size() == MAX_LINES) {
            lines.remove();
            dropped++;
        }
        lines.add(line);
        if (writer != null) {
            return null;
        }
        writer = new Writer();
        return writer;
    }

    void flush() {
        Writer running;
        synchronized (this) {
            running = writer;
        }
        if (running != null && !running.thread.equals(Thread.currentThread())) {
            try {
                if (running.started.await(MAX_FLUSH_TIME.toMillis(), TimeUnit.MILLISECONDS)) {
                    running.thread.join(MAX_FLUSH_TIME.toMillis());
                }
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns whether the shutdown hooks have started. Call this only while writing a line. */
    static boolean isExiting() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread()); // The writer is not a hook.
            return false;
        } catch (IllegalStateException exiting) {
            return true;
        }
    }

    /** The thread that writes the lines until the queue is empty, and the shutdown hook that waits for it. */
    private final class Writer {
        private final Thread hook = daemon("etcd-log-flush", LogQueue.this::flush);
        private final Thread thread = daemon("etcd-log", this::writeAll);
        private final CountDownLatch started = new CountDownLatch(1); // join() ignores a thread that has not started.

        void start() {
            try {
                addHook();
                thread.start();
            } catch (OutOfMemoryError noThread) {
                // The caller may be about to report a loss, so don't throw. The next line tries again.
                synchronized (LogQueue.this) {
                    writer = null;
                }
                removeHook();
            } finally {
                started.countDown();
            }
        }

        private void writeAll() {
            for (Runnable line = next(); line != null; line = next()) {
                write(line);
            }
            removeHook();
        }

        private void addHook() {
            try {
                Runtime.getRuntime().addShutdownHook(hook);
            } catch (IllegalStateException exiting) {
                // It is too late for a hook, but closing the client still flushes the queue.
            }
        }

        private void removeHook() {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException exiting) {
                // The hook is already running, and ends with the writer.
            }
        }
    }

    private static Thread daemon(String name, Runnable task) {
        return Thread.ofPlatform()
                .name(name)
                .daemon()
                .inheritInheritableThreadLocals(false)
                .unstarted(task);
    }

    private static void write(Runnable line) {
        try {
            line.run();
        } catch (Throwable ofLogger) {
            report(ofLogger);
        }
    }

    private static void report(Throwable ofLogger) {
        Thread thread = Thread.currentThread();
        try {
            thread.getUncaughtExceptionHandler().uncaughtException(thread, ofLogger);
        } catch (Throwable ofHandler) {
            // The JVM ignores this too. The handler may use the same logger, and the remaining lines may still succeed.
        }
    }

    /** Returns null if nothing is left, in which case the writer must end. */
    private synchronized @Nullable Runnable next() {
        Runnable line = lines.poll();
        if (line == null) {
            writer = null;
            return null;
        }
        if (dropped == 0) {
            return line;
        }
        String warning = "dropped " + dropped + " log lines, because the logger was blocked or too slow";
        dropped = 0;
        return () -> {
            write(() -> dropWarnings.log(Level.WARNING, warning));
            line.run();
        };
    }
}
