package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.provider.RecipeSupport;
import dev.pinwheel.etcd.v3.lock.Lock;

/** A lock that guards writes: etcd applies them only while the lock's key is that of the holder (L4). Thread-safe. */
public interface Guard {

    /** Returns what a lock guards writes with. */
    static Guard of(Lock lock) {
        if (lock instanceof Guard guard) {
            return guard;
        } else if (lock instanceof RecipeSupport.Wrapper wrapper) {
            return of(wrapper.wrapped());
        }
        throw new IllegalArgumentException(
                lock + " cannot guard writes. Pass a lock obtained from EtcdClient.locks() or elections()");
    }

    /** Returns the key, with all namespaces. */
    Bytes guardKey();

    /** Returns the id of the holder's lease. A put that overwrites the key keeps its create revision, but not this. */
    long guardLease();

    /**
     * Returns the revision at which the holder's key was created.
     *
     * @throws LockLostException if the lock is known to be lost
     */
    long fencingToken();

    /** Returns the exception for a write that etcd has not applied, because the key is not that of the holder. */
    LockLostException lost(Outcome outcome);
}
