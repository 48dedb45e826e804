package dev.pinwheel.etcd.spring.internal.discovery;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.spring.internal.client.Remedies;

/** Decides which failures in a retry loop deserve a warning, and describes them. Not thread-safe. */
final class Failures {
    private final String right;
    private boolean hasFailed;
    private boolean wasRefused;

    /** Takes the permission that the retried request needs, such as "read services/". */
    Failures(String right) {
        this.right = right;
    }

    /** Records a failure. Returns true if it is the first failure, or the first rejection, since the last success. */
    boolean add(Throwable failure) {
        boolean isRefusal = failure instanceof RefusedException;
        boolean isNew = !hasFailed || (isRefusal && !wasRefused);
        hasFailed = true;
        wasRefused |= isRefusal;
        return isNew;
    }

    /** Records a success. Returns whether it ends a series of failures. */
    boolean clear() {
        boolean hadFailed = hasFailed;
        hasFailed = false;
        wasRefused = false;
        return hadFailed;
    }

    /**
     * Describes a failure. Includes the class name unless it is an {@code EtcdException}, because other exceptions'
     * messages may be unclear or null.
     */
    String reason(Throwable failure) {
        if (failure instanceof RefusedException refusal) {
            return Remedies.explain(refusal, right);
        }
        return failure instanceof EtcdException ? String.valueOf(failure.getMessage()) : failure.toString();
    }
}
