package dev.pinwheel.etcd.internal.v3.session;

/**
 * Decides whether a registration writes with a condition, or with a plain put. Only the steps of the registration call
 * it.
 *
 * <p>A condition needs the right to read, so a user who may only write needs a plain put. But a denied condition can
 * also mean that the user's role was away for a moment, and a plain put could then take the key of another process. So
 * a registration that writes by itself takes three steps (L8.2):
 *
 * <ol>
 *   <li>It checks that etcd allows a write without effect.
 *   <li>It tries the condition again.
 *   <li>Only if etcd denies that, it sends a plain put.
 * </ol>
 */
final class KeyPermissions {
    private boolean mayRead = true;

    /** Whether the first step has succeeded. That counts only for the write that follows it. */
    private boolean isWriteChecked;

    /** Returns whether the next write has a condition. */
    boolean mayRead() {
        return mayRead;
    }

    /** Returns whether a write for which no caller waits has to begin with the first step. */
    boolean needsWriteCheck() {
        return !mayRead && !isWriteChecked;
    }

    /** etcd has allowed the write without effect, so the condition gets another try. */
    void onWriteCheckPassed() {
        isWriteChecked = true;
        mayRead = true;
    }

    /** The write has ended, or has got another lease. The next one needs a check of its own. */
    void forgetWriteCheck() {
        isWriteChecked = false;
    }

    /** Lets the next write have a condition: a read has succeeded, or it is time to try again. */
    void assumeReadAllowed() {
        mayRead = true;
    }

    void onReadDenied() {
        mayRead = false;
    }

    /** etcd has denied a write or its check. Returns whether to go on at once, because only reading may be denied. */
    boolean onWriteDenied() {
        boolean hadCondition = mayRead;
        if (hadCondition) {
            onReadDenied();
        } else {
            // The user has no right at all. The role may come back with both rights, so begin again.
            assumeReadAllowed();
            forgetWriteCheck();
        }
        return hadCondition;
    }
}
