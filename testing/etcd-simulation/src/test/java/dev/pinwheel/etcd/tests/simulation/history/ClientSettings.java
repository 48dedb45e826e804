package dev.pinwheel.etcd.tests.simulation.history;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * How an application has built its client.
 *
 * @param hasFewPermits whether only two calls can be in flight
 * @param hasThrowingHooks whether its listener and its observer throw
 * @param isDefault whether it sets no option, not even a deadline. It still has the listener that the judge needs
 */
public record ClientSettings(
        Callbacks callbacks,
        boolean hasMonotonicReads,
        boolean hasFewPermits,
        boolean hasThrowingHooks,
        boolean isDefault) {

    /** The deadline of each client that sets one. */
    public static final Duration DEADLINE = Duration.ofSeconds(5);

    public static final ClientSettings FROM_TEST_BED =
            new ClientSettings(Callbacks.FROM_TEST_BED, false, false, false, false);

    public static final ClientSettings DEFAULT = new ClientSettings(Callbacks.OWN_THREADS, false, false, false, true);

    /** Where callbacks run. */
    public enum Callbacks {
        FROM_TEST_BED,
        OWN_THREADS,
        ONE_THREAD,
        DIRECT,
        REFUSED
    }

    public static ClientSettings random(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Callbacks> given = List.of(Callbacks.ONE_THREAD, Callbacks.DIRECT, Callbacks.REFUSED);
        return new ClientSettings(
                random.nextBoolean() ? Callbacks.OWN_THREADS : given.get(random.nextInt(given.size())),
                random.nextInt(4) == 0,
                random.nextInt(12) == 0,
                random.nextInt(3) == 0,
                false);
    }
}
