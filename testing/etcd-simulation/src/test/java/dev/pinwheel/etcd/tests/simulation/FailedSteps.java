package dev.pinwheel.etcd.tests.simulation;

import dev.pinwheel.etcd.tests.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Keeps the log of simulated clients from the console, and collects the failures of their own steps. */
final class FailedSteps extends Handler implements AutoCloseable {

    private final Logger log = Logger.getLogger("dev.pinwheel.etcd");
    private final Level levelBefore = log.getLevel();
    private final boolean usedParents = log.getUseParentHandlers();
    private final List<Throwable> failures = new ArrayList<>();

    private FailedSteps() {}

    static FailedSteps open() {
        FailedSteps handler = new FailedSteps();
        handler.log.setLevel(Level.WARNING);
        handler.log.setUseParentHandlers(false);
        handler.log.addHandler(handler);
        return handler;
    }

    List<Throwable> failures() {
        return List.copyOf(failures);
    }

    @Override
    public void publish(LogRecord record) {
        if (World.isSimulated(Thread.currentThread()) && record.getMessage().equals("a task of the client threw")) {
            failures.add(record.getThrown());
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        log.removeHandler(this);
        log.setUseParentHandlers(usedParents);
        log.setLevel(levelBefore);
    }
}
