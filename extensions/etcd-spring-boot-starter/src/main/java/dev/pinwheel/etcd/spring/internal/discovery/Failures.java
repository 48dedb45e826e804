package dev.pinwheel.etcd.spring.internal.discovery;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.spring.internal.client.Remedies;

/** Decides which failures of a thread that keeps trying are worth a warning, and describes them. Not thread-safe. */
final class Failures {
    private final String right;
    private boolean hasFailed;
    private boolean wasRefused;

    /** Takes the right that the thread needs, such as "read services/". */
    Failures(String right) {
        this.right = right;
    }

    /** Notes a failure. Returns true for the first one since a success, and for the first refusal. */
    boolean add(Throwable failure) {
        boolean isRefusal = failure instanceof RefusedException;
        boolean isNew = !hasFailed || (isRefusal && !wasRefused);
        hasFailed = true;
        wasRefused |= isRefusal;
        return isNew;
    }

    /** Notes a success. Returns whether it ends a series of failures. */
    boolean clear() {
        boolean hadFailed = hasFailed;
        hasFailed = false;
        wasRefused = false;
        return hadFailed;
    }

    /** The client's messages explain themselves. Others need their type, and may be missing. */
    String reason(Throwable failure) {
        if (failure instanceof RefusedException refusal) {
            return Remedies.explain(refusal, right);
        }
        return failure instanceof EtcdException ? String.valueOf(failure.getMessage()) : failure.toString();
    }
}
