package dev.pinwheel.etcd.tests.simulation.run;

import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.tests.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Suppresses the simulated clients' console logging, and collects the exceptions that their internal tasks log. */
public final class InternalErrorLog extends Handler implements AutoCloseable {

    private final Logger log = Logger.getLogger("dev.pinwheel.etcd");
    private final Level levelBefore = log.getLevel();
    private final boolean usedParents = log.getUseParentHandlers();
    private final List<Throwable> failures = new ArrayList<>();

    /** Identifies the threads that belong to this handler's simulation, because several can run concurrently. */
    @SuppressWarnings("ThreadLocalUsage") // Not static, because each simulation needs its own instance.
    private final ThreadLocal<InternalErrorLog> opener = new InheritableThreadLocal<>();

    private InternalErrorLog() {}

    public static InternalErrorLog open() {
        InternalErrorLog handler = new InternalErrorLog();
        handler.opener.set(handler);
        handler.log.setLevel(Level.WARNING);
        handler.log.setUseParentHandlers(false);
        handler.log.addHandler(handler);
        return handler;
    }

    public synchronized List<Throwable> failures() {
        return List.copyOf(failures);
    }

    @Override
    public synchronized void publish(LogRecord record) {
        if (equals(opener.get())
                && World.isSimulated(Thread.currentThread())
                && record.getMessage().equals(Futures.TASK_FAILED)) {
            failures.add(record.getThrown());
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        opener.remove();
        log.removeHandler(this);
        log.setUseParentHandlers(usedParents);
        log.setLevel(levelBefore);
    }
}
