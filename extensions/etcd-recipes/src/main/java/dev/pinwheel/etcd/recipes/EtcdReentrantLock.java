package dev.pinwheel.etcd.recipes;

import dev.pinwheel.etcd.v3.lock.Lock;

/**
 * A lock between processes that a thread owns and can take again. It has no conditions. If its thread dies, it stays
 * held until the client is closed.
 *
 * <p>The threads of a client wait in order, and only the first of them contends in etcd. That wait is the one of
 * {@link dev.pinwheel.etcd.v3.lock.Locks}, with its times and exceptions: {@code tryLock} throws if the cluster is not
 * available. An interrupt does not end {@link #lock}, but sends the process to the end of the queue in etcd.
 *
 * <p>If the lock was lost, taking it again throws a {@link dev.pinwheel.etcd.LockLostException}. So does the last
 * {@link #unlock}, unless the program has noticed the loss. It frees the lock for other threads all the same.
 */
public interface EtcdReentrantLock extends java.util.concurrent.locks.Lock {

    /**
     * Returns what this thread holds, for {@code guardedBy}, {@code fencingToken} and {@code onLost}. Release it with
     * {@link #unlock}.
     *
     * @throws IllegalMonitorStateException if this thread has not taken the lock
     */
    Lock held();

    /** Returns whether this thread has taken the lock and has to unlock it, even if it is lost. */
    boolean isHeldByCurrentThread();
}
