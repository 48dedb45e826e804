package dev.pinwheel.etcd.spi.support;

import static java.util.Objects.requireNonNull;

import java.text.MessageFormat;
import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;

/**
 * A {@link System.Logger} that never waits for its output. Use it in code that can run on an I/O or timer thread: an
 * appender can block, for example when the network fails, and would then keep the client from reporting a lost lock.
 *
 * <p>All instances share one queue, and one thread writes the lines in order. If 10,000 lines are waiting, the oldest
 * are dropped, and a warning reports how many. Thread-safe.
 */
public final class BackgroundLog implements System.Logger {
    /** Shared by all clients, like the loggers that it writes to, so that their lines stay in order. */
    private static final LogQueue QUEUE = new LogQueue(System.getLogger("dev.pinwheel.etcd"));

    private final System.Logger target;
    private final @Nullable JulLines jul;

    private BackgroundLog(String name) {
        this.target = System.getLogger(name);
        // Test this first, because the application may run without the module that JulLines needs.
        boolean isJul = "java.logging".equals(target.getClass().getModule().getName());
        this.jul = isJul ? JulLines.of(name) : null;
    }

    /** Returns a logger that writes to {@code System.getLogger(name)}. */
    public static System.Logger named(String name) {
        return new BackgroundLog(requireNonNull(name, "name"));
    }

    /** Queues a task that writes one line to another logging library, such as SLF4J. */
    public static void submit(Runnable line) {
        QUEUE.add(requireNonNull(line, "line"));
    }

    /**
     * Waits until the queued lines are written, for at most 2 s, or until the thread is interrupted. This also happens
     * when a client is closed, and when the JVM exits.
     */
    public static void flush() {
        QUEUE.flush();
    }

    @Override
    public String getName() {
        return target.getName();
    }

    @Override
    public boolean isLoggable(Level level) {
        return target.isLoggable(level);
    }

    @Override
    public void log(Level level, @Nullable ResourceBundle bundle, String message, @Nullable Throwable thrown) {
        if (!isLoggable(level)) {
            return;
        }
        if (jul == null) {
            QUEUE.add(() -> {
                target.log(level, bundle, message, thrown);
                printIfStopped(level, thrown == null ? message : message + ": " + thrown);
            });
        } else {
            jul.prepare(level, bundle, message, null, thrown).ifPresent(QUEUE::add);
        }
    }

    @Override
    public void log(Level level, @Nullable ResourceBundle bundle, String format, Object @Nullable ... parameters) {
        if (!isLoggable(level)) {
            return;
        }
        if (jul == null) {
            QUEUE.add(() -> {
                target.log(level, bundle, format, parameters);
                printIfStopped(level, parameters == null ? format : MessageFormat.format(format, parameters));
            });
        } else {
            jul.prepare(level, bundle, format, parameters, null).ifPresent(QUEUE::add);
        }
    }

    /** Prints a warning to standard error if a shutdown hook, such as Log4j's, has turned the logger off meanwhile. */
    private void printIfStopped(Level level, String text) {
        if (level.getSeverity() >= Level.WARNING.getSeverity() && !isLoggable(level) && LogQueue.isExiting()) {
            System.err.println(level + " " + getName() + ": " + text);
        }
    }
}
