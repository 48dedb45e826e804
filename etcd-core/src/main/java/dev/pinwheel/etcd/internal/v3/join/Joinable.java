package dev.pinwheel.etcd.internal.v3.join;

import dev.pinwheel.etcd.Bytes;
import java.util.Optional;

/** A call that may share a transaction. Only its {@link Joiner} uses the mutable fields. */
public abstract class Joinable {

    enum State {
        /** The call has not been added to its joiner yet, or was removed. */
        OUTSIDE,
        /** The call has its place in the queue for its key, but cannot be sent yet. */
        NOT_READY,
        WAITING,
        SENT
    }

    final Object scope;
    final Optional<Bytes> key;
    final long size;
    State state = State.OUTSIDE;
    long sentAt;
    int maxBatchSize = Integer.MAX_VALUE;

    /**
     * Creates a call that has not been added to a joiner.
     *
     * @param scope only calls with equal scopes can share a transaction
     * @param key the key, including its namespace, or empty if ordering does not matter. Calls for the same key are
     *     sent one at a time
     * @param size the number of bytes that the call adds to a request
     */
    protected Joinable(Object scope, Optional<Bytes> key, long size) {
        this.scope = scope;
        this.key = key;
        this.size = size;
    }
}
