package dev.pinwheel.etcd.internal.v3.session;

/**
 * Decides whether a registration writes with a condition, or with a plain put. Only the mailbox of the
 * {@link ManagedKey} calls it.
 *
 * <p>A condition needs the right to read, so a user who may only write needs a plain put. But a denied condition can
 * also mean that the user's role was revoked for a moment, and a plain put could then take the key of another process.
 * So a rewrite in the background takes three steps (L8.2):
 *
 * <ol>
 *   <li>It checks that etcd allows a write without effect.
 *   <li>It tries the condition again.
 *   <li>Only if etcd denies that, it sends a plain put.
 * </ol>
 */
final class KeyPermissions {
    private boolean mayRead = true;

    /** Whether etcd has allowed the write without effect (step 1). Each such check is valid for only one write. */
    private boolean isWriteChecked;

    /** Returns whether the next write has a condition. */
    boolean mayRead() {
        return mayRead;
    }

    /** Returns whether a rewrite in the background has to check the permission to write first (step 1). */
    boolean needsWriteCheck() {
        return !mayRead && !isWriteChecked;
    }

    /**
     * Records that etcd has allowed a test write that changes nothing, and lets the next write be conditional again.
     */
    void onWriteCheckPassed() {
        isWriteChecked = true;
        mayRead = true;
    }

    /** Discards the result of the write check, after a write has ended or the key has got a new lease. */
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

    /**
     * Records that etcd has denied a write or a write check. Returns true if the write had a condition: the user may
     * then lack only the permission to read, so the caller tries again at once.
     */
    boolean onWriteDenied() {
        boolean hadCondition = mayRead;
        if (hadCondition) {
            onReadDenied();
        } else {
            // The user may not write. The role may come back with both permissions, so start from the beginning.
            assumeReadAllowed();
            forgetWriteCheck();
        }
        return hadCondition;
    }
}
