package dev.pinwheel.etcd.races;

import java.util.ArrayList;
import java.util.List;
import org.jetbrains.lincheck.Lincheck;

/** Runs a scenario many times. Lincheck switches between its threads at other reads and writes each time. */
public final class Race {
    private static final int ORDERS = Integer.getInteger("races.orders", 200);

    private Race() {}

    /** Fails with the order of steps if the scenario throws, or if its threads wait for ever. */
    public static void explore(Runnable scenario) {
        Lincheck.runConcurrentTest(ORDERS, scenario);
    }

    /** Runs each task on a thread of its own, and waits for all of them. */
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

    /** Asserts without a library, whose steps Lincheck would have to follow. */
    public static void expect(Object actual, Object expected, String what) {
        if (!actual.equals(expected)) {
            throw new AssertionError(what + ": " + actual + " instead of " + expected);
        }
    }
}
