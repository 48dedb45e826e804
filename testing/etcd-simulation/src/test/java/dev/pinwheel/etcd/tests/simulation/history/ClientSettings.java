package dev.pinwheel.etcd.tests.simulation.history;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The options that an application configures on its client.
 *
 * @param hasFewPermits whether the client is limited to two concurrent calls
 * @param hasThrowingHooks whether the client's listener and call observer throw exceptions
 * @param hasUnbatchedGets whether the client sets {@code batchGets(false)}
 * @param isDefault whether the client keeps every default, including the deadline. It still gets the listener that the
 *     checker needs
 */
public record ClientSettings(
        Callbacks callbacks,
        boolean hasMonotonicReads,
        boolean hasFewPermits,
        boolean hasThrowingHooks,
        boolean hasUnbatchedGets,
        boolean isDefault) {

    /** The call deadline for all clients except those with default settings. */
    public static final Duration DEADLINE = Duration.ofSeconds(5);

    public static final ClientSettings FROM_TEST_BED =
            new ClientSettings(Callbacks.FROM_TEST_BED, false, false, false, false, false);

    public static final ClientSettings DEFAULT =
            new ClientSettings(Callbacks.OWN_THREADS, false, false, false, false, true);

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
                random.nextInt(6) == 0,
                false);
    }
}
