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
        return acquire(Contender.waiting(context, rules)).orElseThrow();
    }

    @Override
    public Optional<Permit> tryAcquire(Duration atMost) {
        return acquire(Contender.waiting(context, rules, atMost));
    }

    private Optional<Permit> acquire(Contender contender) {
        return contender.acquire((lock, held) -> new HeldPermit(lock, rules.numberOf(held)));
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
