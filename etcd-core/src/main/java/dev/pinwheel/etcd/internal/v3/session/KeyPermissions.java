package dev.pinwheel.etcd.internal.v3.session;

/**
 * Decides whether a registration uses a conditional write or a plain put. Only the mailbox of the {@link ManagedKey}
 * calls it.
 *
 * <p>A conditional write requires read permission, so a write-only user needs a plain put. But a denied conditional
 * write can also mean that the user's role was revoked for a moment, and a plain put could then overwrite another
 * process's key. A background rewrite therefore takes three steps (L8.2):
 *
 * <ol>
 *   <li>Check that etcd allows a no-op write (the <i>write check</i>).
 *   <li>Retry the conditional write.
 *   <li>Send a plain put only if etcd denies the conditional write again.
 * </ol>
 */
final class KeyPermissions {
    private boolean mayRead = true;

    /** Whether the write check (step 1) has passed. Each check is valid for only one write. */
    private boolean isWriteChecked;

    /** Returns whether the user is assumed to have read permission, in which case the next write is conditional. */
    boolean mayRead() {
        return mayRead;
    }

    /** Returns whether a background rewrite must run the write check first (step 1). */
    boolean needsWriteCheck() {
        return !mayRead && !isWriteChecked;
    }

    /** Records that etcd allowed the no-op write, and makes the next write conditional again (step 2). */
    void onWriteCheckPassed() {
        isWriteChecked = true;
        mayRead = true;
    }

    /** Discards the result of the write check. Called when a write finishes or the key gets a new lease. */
    void forgetWriteCheck() {
        isWriteChecked = false;
    }

    /** Makes the next write conditional. Called when a read succeeds, or when it is time to retest read permission. */
    void assumeReadAllowed() {
        mayRead = true;
    }

    void onReadDenied() {
        mayRead = false;
    }

    /**
     * Records that etcd denied a write or a write check. Returns true if the write was conditional. In that case only
     * read permission may be missing, so the caller should retry immediately.
     */
    boolean onWriteDenied() {
        boolean hadCondition = mayRead;
        if (hadCondition) {
            onReadDenied();
        } else {
            // The user lacks write permission. Start over, because the role may be restored with both permissions.
            assumeReadAllowed();
            forgetWriteCheck();
        }
        return hadCondition;
    }
}
