package dev.pinwheel.etcd.spring.internal.locks;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.recipes.Recipes;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;

/** Gives Spring Integration reentrant locks. It keeps no objects, so none have to expire. */
final class EtcdLockRegistry implements LockRegistry {
    private final Recipes recipes;
    private final String prefix;

    EtcdLockRegistry(Recipes recipes, String prefix) {
        this.recipes = recipes;
        this.prefix = prefix;
    }

    @Override
    public Lock obtain(Object lockKey) {
        // The text of another object may differ between processes, which would then all get the lock.
        if (!(requireNonNull(lockKey, "lockKey") instanceof String name)) {
            throw new IllegalArgumentException(
                    "lockKey is a " + lockKey.getClass().getName() + "; give a String");
        }
        if (name.isEmpty()) {
            throw new IllegalArgumentException("lockKey is empty; give at least one character");
        }
        return recipes.reentrantLock(prefix + LockSetup.withoutSlashes(name));
    }
}
