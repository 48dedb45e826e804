package dev.pinwheel.etcd.recipes;

import dev.pinwheel.etcd.v3.lock.Lock;

/**
 * A distributed, reentrant lock that is owned by a thread. It does not support conditions. If the owning thread dies,
 * the lock stays held until the client is closed and the TTL has run out.
 *
 * <p>A client's threads wait in FIFO order, and only the first one contends in etcd. It does so through
 * {@link dev.pinwheel.etcd.v3.lock.Locks}, so the same timeouts and exceptions apply. For example, {@code tryLock}
 * throws if its request to etcd fails. An interrupt does not abort {@link #lock}, but interrupting the contending
 * thread moves the process to the back of the queue in etcd.
 *
 * <p>Reentering a lost lock throws a {@link dev.pinwheel.etcd.LockLostException}. So does the final {@link #unlock},
 * unless {@link Lock#isHeld} or an exception has already reported the loss. An {@code onLost} action does not count.
 * Either way, {@code unlock} frees the lock for other threads.
 */
public interface EtcdReentrantLock extends java.util.concurrent.locks.Lock {

    /**
     * Returns the underlying lock, for use with {@code guardedBy}, {@code fencingToken} and {@code onLost}. Release it
     * with {@link #unlock}.
     *
     * @throws IllegalMonitorStateException if this thread has not acquired the lock
     */
    Lock held();

    /** Returns whether this thread has acquired the lock and not yet unlocked it. Remains true if the lock is lost. */
    boolean isHeldByCurrentThread();
}
