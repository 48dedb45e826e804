package dev.pinwheel.etcd;

import java.io.Serial;

/**
 * A lock or leadership was lost, so another process may hold it now. If a guarded write throws this with the outcome
 * {@link Outcome#NOT_APPLIED}, etcd did not apply the write. When {@code whileHeld} throws it after running its job,
 * the outcome is {@link Outcome#UNKNOWN}, because the job may have written before the loss.
 */
public final class LockLostException extends EtcdException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message names the lock, and why it was lost. */
    public LockLostException(String message, Outcome outcome) {
        super(message, outcome, null);
    }
}
