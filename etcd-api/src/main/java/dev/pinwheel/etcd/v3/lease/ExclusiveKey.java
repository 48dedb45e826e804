package dev.pinwheel.etcd.v3.lease;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.lock.Lock;

/**
 * A key that only this process has, from {@link Session#claim}. Closing deletes it, and waits for that as
 * {@link Lock#close} describes. Thread-safe.
 *
 * <p>It is lost if its session loses the lease, or if another process deletes or overwrites it. Unlike a registration,
 * it is never written again then: claim it again, which gives a higher fencing token.
 *
 * <p>{@link dev.pinwheel.etcd.v3.kv.Kv#guardedBy} compares the key's create revision, which is the fencing token, and
 * its lease. So etcd also refuses guarded writes after another process has overwritten the key, unless that write has
 * kept the lease. If this session then registers the key, the key is on the lease again, and a guarded write that is
 * still under way can pass. It never passes after another claim has succeeded.
 */
public interface ExclusiveKey extends Lock {

    /**
     * Writes another text to the key. No attempt of an earlier update can overwrite it.
     *
     * @throws dev.pinwheel.etcd.LockLostException if the key is lost or closed
     */
    void update(String value);

    /** Writes other bytes to the key, as {@link #update(String)} does. */
    void update(Bytes value);
}
