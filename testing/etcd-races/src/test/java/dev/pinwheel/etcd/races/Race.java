package dev.pinwheel.etcd.races;

import java.util.ArrayList;
import java.util.List;
import org.jetbrains.lincheck.Lincheck;

/** Runs a scenario many times under Lincheck, with a different thread interleaving each time. */
public final class Race {
    private static final int ORDERS = Integer.getInteger("races.orders", 200);

    private Race() {}

    /** Runs the scenario. If it throws or deadlocks, the test fails and reports the interleaving. */
    public static void explore(Runnable scenario) {
        Lincheck.runConcurrentTest(ORDERS, scenario);
    }

    /** Runs each task on its own thread, and waits for all of them to finish. */
    public static void atOnce(Runnable... tasks) {
        List<Thread> threads = new ArrayList<>();
        for (Runnable task : tasks) {
            threads.add(new Thread(task));
        }
        threads.forEach(Thread::start);
        threads.forEach(Race::join);
    }

    static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException unexpected) {
            throw new AssertionError(unexpected);
        }
    }

    /**
     * Asserts equality. This avoids an assertion library, because Lincheck would have to trace the library's code too.
     */
    public static void expect(Object actual, Object expected, String what) {
        if (!actual.equals(expected)) {
            throw new AssertionError(what + ": " + actual + " instead of " + expected);
        }
    }
}
