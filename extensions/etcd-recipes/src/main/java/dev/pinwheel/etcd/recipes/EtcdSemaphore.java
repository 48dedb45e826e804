package dev.pinwheel.etcd.recipes;

import dev.pinwheel.etcd.CheckReturnValue;
import java.time.Duration;
import java.util.Optional;

/**
 * A distributed semaphore with a fixed number of permits. It is fair: a contender only gets a permit if enough remain
 * for all earlier waiters. The methods wait and fail like those of {@link dev.pinwheel.etcd.v3.lock.Locks}.
 * Thread-safe.
 *
 * <p>If a waiter crashes, the waiters behind it may have to wait until its key expires, even if there are enough
 * permits for them.
 */
public interface EtcdSemaphore {

    /**
     * Waits indefinitely for a permit, even through a cluster outage. See {@link Recipes} for the cases in which it
     * throws instead.
     */
    @CheckReturnValue
    Permit acquire();

    /**
     * Waits for a permit, and returns empty if the timeout expires.
     *
     * @param atMost how long to wait, or zero to try once
     */
    @CheckReturnValue
    Optional<Permit> tryAcquire(Duration atMost);
}
