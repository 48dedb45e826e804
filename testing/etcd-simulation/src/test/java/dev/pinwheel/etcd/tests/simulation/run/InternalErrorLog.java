package dev.pinwheel.etcd.tests.simulation.run;

import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.tests.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Suppresses the simulated clients' logging, and collects the exceptions that their internal tasks log. It uses a
 * filter, because handlers do not run on the thread that logs.
 */
public final class InternalErrorLog implements AutoCloseable {
    /** The log of the simulation that a thread belongs to, because several can run concurrently. */
    private static final ThreadLocal<InternalErrorLog> CURRENT = new InheritableThreadLocal<>();

    private final Logger log = Logger.getLogger("dev.pinwheel.etcd");
    private final Level levelBefore = log.getLevel();
    private final Filter filterBefore = log.getFilter();
    private final List<Throwable> failures = new ArrayList<>();

    private InternalErrorLog() {}

    public static InternalErrorLog open() {
        InternalErrorLog opened = new InternalErrorLog();
        CURRENT.set(opened);
        opened.log.setLevel(Level.WARNING);
        opened.log.setFilter(InternalErrorLog::collect);
        return opened;
    }

    public synchronized List<Throwable> failures() {
        return List.copyOf(failures);
    }

    private static boolean collect(LogRecord line) {
        InternalErrorLog current = CURRENT.get();
        if (current != null
                && World.isSimulated(Thread.currentThread())
                && line.getMessage().equals(Futures.TASK_FAILED)) {
            current.add(line.getThrown());
        }
        return false;
    }

    private synchronized void add(Throwable failure) {
        failures.add(failure);
    }

    @Override
    public void close() {
        CURRENT.remove();
        log.setFilter(filterBefore);
        log.setLevel(levelBefore);
    }
}
