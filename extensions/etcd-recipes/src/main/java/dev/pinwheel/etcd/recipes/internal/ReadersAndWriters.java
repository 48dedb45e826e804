package dev.pinwheel.etcd.recipes.internal;

import dev.pinwheel.etcd.recipes.EtcdReadWriteLock;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.Optional;

/** A read-write lock. Thread-safe. */
record ReadersAndWriters(Context context, String name) implements EtcdReadWriteLock {

    @Override
    public Lock acquireRead() {
        return acquire(Contender.waiting(context, ReadWriteRules.readers(name))).orElseThrow();
    }

    @Override
    public Lock acquireWrite() {
        return acquire(Contender.waiting(context, ReadWriteRules.writers(name))).orElseThrow();
    }

    @Override
    public Optional<Lock> tryAcquireRead(Duration atMost) {
        return acquire(Contender.waiting(context, ReadWriteRules.readers(name), atMost));
    }

    @Override
    public Optional<Lock> tryAcquireWrite(Duration atMost) {
        return acquire(Contender.waiting(context, ReadWriteRules.writers(name), atMost));
    }

    private static Optional<Lock> acquire(Contender contender) {
        return contender.acquire((lock, held) -> lock);
    }

    @Override
    public String toString() {
        return ReadWriteRules.writers(name).toString();
    }
}
