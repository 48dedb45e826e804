package dev.pinwheel.etcd.recipes;

import dev.pinwheel.etcd.CheckReturnValue;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.Optional;

/**
 * A distributed lock for many readers or one writer. It shares its queue with the Go client's {@code RWMutex}.
 *
 * <p>The lock is fair: contenders acquire it in FIFO order, so new readers wait behind a waiting writer. It is not
 * reentrant, and a read lock cannot be upgraded: a holder that acquires it again can deadlock. The methods wait and
 * fail like those of {@link dev.pinwheel.etcd.v3.lock.Locks}. Thread-safe.
 */
public interface EtcdReadWriteLock {

    /**
     * Acquires a read lock, waiting for all earlier writers. Its fencing token is greater than any earlier writer's.
     */
    @CheckReturnValue
    Lock acquireRead();

    /**
     * Acquires the write lock, waiting for all earlier readers and writers. Its fencing token is greater than any
     * earlier holder's.
     */
    @CheckReturnValue
    Lock acquireWrite();

    /**
     * Like {@link #acquireRead}, but returns empty if the timeout expires.
     *
     * @param atMost how long to wait, or zero to try once
     */
    @CheckReturnValue
    Optional<Lock> tryAcquireRead(Duration atMost);

    /**
     * Like {@link #acquireWrite}, but returns empty if the timeout expires.
     *
     * @param atMost how long to wait, or zero to try once
     */
    @CheckReturnValue
    Optional<Lock> tryAcquireWrite(Duration atMost);
}
