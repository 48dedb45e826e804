package dev.pinwheel.etcd.provider;

import dev.pinwheel.etcd.v3.kv.Kv;
import java.util.function.Function;

/**
 * A function for {@link Kv#transact} whose result other threads wait for. If those threads could starve the caller by
 * pinning every carrier, the client runs the transaction on a platform thread, and reports its result there. Otherwise
 * it calls neither method below.
 */
public interface SharedTransaction<T> extends Function<Kv.Transaction, T> {
    /** Receives the value that {@code transact} is about to return. */
    void onCommitted(T result);

    /** Receives the exception that {@code transact} is about to throw. */
    void onFailed(Throwable failure);
}
