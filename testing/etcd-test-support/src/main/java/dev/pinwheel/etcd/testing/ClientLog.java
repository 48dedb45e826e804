package dev.pinwheel.etcd.testing;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** Captures the log output of all clients in this JVM. The default level is INFO. */
public final class ClientLog extends Handler implements AutoCloseable {
    private static final long MAX_WAIT_MILLIS = 10_000;

    private final Logger logger = Logger.getLogger("dev.pinwheel.etcd");
    private final Level before = logger.getLevel();
    private final SimpleFormatter formatter = new SimpleFormatter();
    private final List<String> lines = new CopyOnWriteArrayList<>();

    public ClientLog() {
        this(Level.INFO);
    }

    public ClientLog(Level level) {
        logger.setLevel(level);
        logger.addHandler(this);
    }

    public List<String> lines() {
        awaitWritten();
        return List.copyOf(lines);
    }

    public List<String> warningsContaining(String text) {
        return lines().stream()
                .filter(line -> line.startsWith("WARNING") && line.contains(text))
                .toList();
    }

    /** Finds the writer by its name, because this module cannot depend on the API. */
    private static void awaitWritten() {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().equals("etcd-log")) {
                try {
                    thread.join(MAX_WAIT_MILLIS);
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    @Override
    public void publish(LogRecord line) {
        lines.add(line.getLevel() + " " + formatter.formatMessage(line));
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        logger.removeHandler(this);
        logger.setLevel(before);
    }
}
