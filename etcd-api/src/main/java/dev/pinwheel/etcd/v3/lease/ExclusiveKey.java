package dev.pinwheel.etcd.v3.lease;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.lock.Lock;

/**
 * A key that this process owns exclusively, returned by {@link Session#claim}. Closing it deletes the key, and blocks
 * as described for {@link Lock#close}. Thread-safe.
 *
 * <p>The key is lost if its session loses the lease, or if another process deletes or overwrites it. Unlike a
 * registration, it is not restored automatically. Claim it again, which yields a higher fencing token.
 *
 * <p>{@link dev.pinwheel.etcd.v3.kv.Kv#guardedBy} checks both the key's create revision, which is the fencing token,
 * and its lease. etcd therefore also rejects guarded writes after another process overwrites the key, unless that write
 * kept the lease. If this session then registers the key, the key is reattached to the lease, and a guarded write that
 * is still in flight can succeed. It can never succeed once the key has been claimed again.
 *
 * <p>Every process must acquire an exclusive key through {@code claim} or {@code tryClaim}, and change its value
 * through {@code update}.
 */
public interface ExclusiveKey extends Lock {

    /**
     * Replaces the key's value. A delayed attempt of an earlier update cannot overwrite it.
     *
     * @throws dev.pinwheel.etcd.LockLostException if the key is lost or closed
     */
    void update(String value);

    /** Replaces the key's value with bytes; see {@link #update(String)}. */
    void update(Bytes value);
}
