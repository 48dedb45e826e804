package dev.pinwheel.etcd.recipes.internal;

import dev.pinwheel.etcd.provider.QueueRules;
import dev.pinwheel.etcd.recipes.EtcdReadWriteLock;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.Optional;

/** A read-write lock. Thread-safe. */
record ReadersAndWriters(Context context, String name) implements EtcdReadWriteLock {

    @Override
    public Lock acquireRead() {
        return acquire(ReadWriteRules.readers(name), Optional.empty()).orElseThrow();
    }

    @Override
    public Lock acquireWrite() {
        return acquire(ReadWriteRules.writers(name), Optional.empty()).orElseThrow();
    }

    @Override
    public Optional<Lock> tryAcquireRead(Duration atMost) {
        return acquire(ReadWriteRules.readers(name), Optional.of(atMost));
    }

    @Override
    public Optional<Lock> tryAcquireWrite(Duration atMost) {
        return acquire(ReadWriteRules.writers(name), Optional.of(atMost));
    }

    private Optional<Lock> acquire(QueueRules rules, Optional<Duration> atMost) {
        return context.acquire(rules, atMost, (lock, _) -> lock);
    }

    @Override
    public String toString() {
        return ReadWriteRules.writers(name).toString();
    }
}
