package dev.pinwheel.etcd.recipes;

import dev.pinwheel.etcd.CheckReturnValue;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.Optional;

/**
 * A lock between processes for many readers or one writer. Go's {@code RWMutex} takes part in the same queue.
 *
 * <p>Contenders get it in the order in which they asked, so readers wait behind a waiting writer. It is not reentrant,
 * and a reader cannot become a writer: a holder that asks again can wait for itself. The methods wait and fail as those
 * of {@link dev.pinwheel.etcd.v3.lock.Locks} do. Thread-safe.
 */
public interface EtcdReadWriteLock {

    /** Waits until no earlier writer is left. The token is above those of earlier writers. */
    @CheckReturnValue
    Lock acquireRead();

    /** Waits until no earlier reader or writer is left. The token is above those of all earlier holders. */
    @CheckReturnValue
    Lock acquireWrite();

    /**
     * Waits as {@link #acquireRead} does, and returns empty when the time is up.
     *
     * @param atMost zero to try once
     */
    @CheckReturnValue
    Optional<Lock> tryAcquireRead(Duration atMost);

    /**
     * Waits as {@link #acquireWrite} does, and returns empty when the time is up.
     *
     * @param atMost zero to try once
     */
    @CheckReturnValue
    Optional<Lock> tryAcquireWrite(Duration atMost);
}
