package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.failover.BackOff;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The pauses of work that goes on until it succeeds. No caller gets its failures, so the log tells of a refusal, and of
 * an outage of more than 10 s, once. It also says when the work has succeeded. Not thread-safe.
 */
public final class Retries {
    private static final System.Logger LOG = System.getLogger("dev.pinwheel.etcd");
    private static final Duration LONG = Duration.ofSeconds(10);

    /** Limits the pauses after refusals to 1.6 s. After outages they are longer, because all clients return at once. */
    private static final int MOST_REFUSALS = 6;

    private final ClientRuntime runtime;
    private final String work;
    private final RandomGenerator random;
    private int failures;
    private long failingSince;
    private boolean isLogged;
    private boolean isQuiet;

    /**
     * Work that has not failed yet.
     *
     * @param work what the log calls it, such as "writing the registration"
     */
    public Retries(String work, RandomGenerator random, ClientRuntime runtime) {
        this.runtime = runtime;
        this.work = work;
        this.random = random;
    }

    /** Keeps work with a time limit out of the log: its caller gets the failure, and may call again and again. */
    public void logNothing() {
        isQuiet = true;
    }

    /** An attempt has failed. Returns how long to wait before the next one. */
    public Duration pauseAfter(Throwable failure) {
        long now = runtime.nanoTime();
        failingSince = failures == 0 ? now : failingSince;
        failures++;
        if (!isLogged && !isQuiet && (failure instanceof RefusedException || now - failingSince > LONG.toNanos())) {
            isLogged = true;
            LOG.log(Level.WARNING, work + " fails, and is repeated until it succeeds: " + failure.getMessage());
        }
        return pause(failure instanceof RefusedException ? Math.min(failures, MOST_REFUSALS) : failures, random);
    }

    /** Returns how long to wait after a number of failures in a row. */
    static Duration pause(int failures, RandomGenerator random) {
        return BackOff.before(failures + 1, random);
    }

    /** The work is done. It may have to be done again. */
    public void succeeded() {
        if (isLogged) {
            LOG.log(Level.INFO, work + " has succeeded");
        }
        failures = 0;
        isLogged = false;
    }
}
