package dev.pinwheel.etcd.spi.support;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ResourceBundle;
import java.util.Set;
import java.util.logging.ConsoleHandler;
import java.util.logging.Filter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.jspecify.annotations.Nullable;

/**
 * Prepares lines for {@code java.util.logging} on the thread that logs them, so that only the handlers run later.
 *
 * <p>Calling the logger later would not do. It would name the writing thread's code as the source of every line. It
 * would also lose a program's last lines, because its own shutdown hook removes all handlers.
 */
final class JulLines {
    private static final Set<String> LOGGING_CLASSES =
            Set.of(JulLines.class.getName(), BackgroundLog.class.getName(), System.Logger.class.getName());

    private final Logger logger;

    private JulLines(Logger logger) {
        this.logger = logger;
        // The configured handlers are created on first use, which can block: SocketHandler connects then. Do it while
        // the first client is built. The default can wait, so that it sees a later System.setErr.
        if (!ConsoleHandler.class.getName().equals(LogManager.getLogManager().getProperty("handlers"))) {
            var _ = handlers();
        }
    }

    /** Returns null if a custom {@code LogManager} supplies its own kind of logger, which may not use handlers. */
    static @Nullable JulLines of(String name) {
        Logger logger = Logger.getLogger(name);
        return logger.getClass() == Logger.class ? new JulLines(logger) : null;
    }

    /** Returns the task that publishes the line, unless the logger's filter rejects it or there is no handler. */
    Optional<Runnable> prepare(
            System.Logger.Level level,
            @Nullable ResourceBundle bundle,
            String message,
            Object @Nullable [] parameters,
            @Nullable Throwable thrown) {
        LogRecord line = new LogRecord(levelOf(level), message);
        line.setLoggerName(logger.getName());
        line.setResourceBundle(bundle);
        line.setParameters(parameters);
        line.setThrown(thrown);
        setSource(line);

        Filter filter = logger.getFilter();
        List<Handler> handlers = filter == null || filter.isLoggable(line) ? handlers() : List.of();
        if (handlers.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(() -> publish(line, handlers));
    }

    /** Also prints a warning to standard error if the shutdown hook may have closed all its handlers. */
    private static void publish(LogRecord line, List<Handler> handlers) {
        handlers.forEach(handler -> handler.publish(line));
        if (line.getLevel().intValue() >= Level.WARNING.intValue()
                && handlers.stream().allMatch(JulLines::stopsWhenClosed)
                && LogQueue.isExiting()) {
            new ConsoleHandler().publish(line);
        }
    }

    private static boolean stopsWhenClosed(Handler handler) {
        return handler instanceof StreamHandler && !(handler instanceof ConsoleHandler);
    }

    private static void setSource(LogRecord line) {
        StackWalker.getInstance()
                .walk(frames -> frames.dropWhile(frame -> LOGGING_CLASSES.contains(frame.getClassName()))
                        .findFirst())
                .ifPresent(caller -> {
                    line.setSourceClassName(caller.getClassName());
                    line.setSourceMethodName(caller.getMethodName());
                });
    }

    private List<Handler> handlers() {
        List<Handler> handlers = new ArrayList<>();
        for (Logger next = logger; next != null; next = next.getUseParentHandlers() ? next.getParent() : null) {
            handlers.addAll(List.of(next.getHandlers()));
        }
        return handlers;
    }

    private static Level levelOf(System.Logger.Level level) {
        return switch (level) {
            case ALL -> Level.ALL;
            case TRACE -> Level.FINER;
            case DEBUG -> Level.FINE;
            case INFO -> Level.INFO;
            case WARNING -> Level.WARNING;
            case ERROR -> Level.SEVERE;
            case OFF -> Level.OFF;
        };
    }
}
