package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.Bytes;

/**
 * A guard whose key must also have a certain lease. Other processes know the name of such a key, and if they overwrite
 * it, it keeps its create revision.
 */
public interface LeasedGuard extends Guard {

    /** Returns the key, with all namespaces. Unlike that of a lock, it may be no text. */
    Bytes guardKeyBytes();

    /** Returns the id of the lease. */
    long guardLease();
}
