package dev.pinwheel.etcd.spring.internal.locks;

import dev.pinwheel.etcd.recipes.EtcdReentrantLock;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;

/** A reentrant lock whose timed {@code tryLock} calls go through {@link TimedTries}. */
final class RegistryLock implements EtcdReentrantLock {
    private final String name;
    private final EtcdReentrantLock lock;
    private final TimedTries tries;

    RegistryLock(String name, EtcdReentrantLock lock, TimedTries tries) {
        this.name = name;
        this.lock = lock;
        this.tries = tries;
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        if (time <= 0 || lock.isHeldByCurrentThread()) {
            return lock.tryLock(time, unit);
        }
        return tries.tryLock(name, lock, unit.toNanos(time));
    }

    @Override
    public boolean tryLock() {
        return lock.tryLock();
    }

    @Override
    public void lock() {
        lock.lock();
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        lock.lockInterruptibly();
    }

    @Override
    public void unlock() {
        lock.unlock();
    }

    @Override
    public Lock held() {
        return lock.held();
    }

    @Override
    public boolean isHeldByCurrentThread() {
        return lock.isHeldByCurrentThread();
    }

    @Override
    public Condition newCondition() {
        return lock.newCondition();
    }

    @Override
    public String toString() {
        return lock.toString();
    }
}
