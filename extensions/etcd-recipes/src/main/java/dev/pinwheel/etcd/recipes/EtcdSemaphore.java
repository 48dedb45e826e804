package dev.pinwheel.etcd.recipes;

import dev.pinwheel.etcd.CheckReturnValue;
import java.time.Duration;
import java.util.Optional;

/**
 * A fixed number of permits that processes share. No contender takes a permit that an earlier one needs. The methods
 * wait and fail as those of {@link dev.pinwheel.etcd.v3.lock.Locks} do. Thread-safe.
 *
 * <p>If a waiter crashes, the waiters behind it may have to wait until its key expires, even if there are enough
 * permits for them.
 */
public interface EtcdSemaphore {

    /** Waits for a permit as long as it takes, also while the cluster is not available. */
    @CheckReturnValue
    Permit acquire();

    /**
     * Waits for a permit, and returns empty when the time is up.
     *
     * @param atMost zero to try once
     */
    @CheckReturnValue
    Optional<Permit> tryAcquire(Duration atMost);
}
