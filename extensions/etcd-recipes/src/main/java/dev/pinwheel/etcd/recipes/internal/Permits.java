package dev.pinwheel.etcd.recipes.internal;

import dev.pinwheel.etcd.recipes.EtcdSemaphore;
import dev.pinwheel.etcd.recipes.Permit;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.Optional;

/** A semaphore. Thread-safe. */
record Permits(Context context, SemaphoreRules rules) implements EtcdSemaphore {

    @Override
    public Permit acquire() {
        return acquire(Optional.empty()).orElseThrow();
    }

    @Override
    public Optional<Permit> tryAcquire(Duration atMost) {
        return acquire(Optional.of(atMost));
    }

    private Optional<Permit> acquire(Optional<Duration> atMost) {
        return context.acquire(rules, atMost, (lock, key) -> new HeldPermit(lock, rules.numberOf(key)));
    }

    @Override
    public String toString() {
        return rules.toString();
    }

    private static final class HeldPermit extends NumberedLock implements Permit {
        HeldPermit(Lock lock, int number) {
            super(lock, number);
        }
    }
}
