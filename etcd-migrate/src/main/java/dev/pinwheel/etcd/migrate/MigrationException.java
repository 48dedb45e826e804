package dev.pinwheel.etcd.migrate;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.EtcdException;
import java.util.concurrent.ExecutionException;

/** A step of a migration cannot go on, or would put data at risk. The message says what to do. */
public final class MigrationException extends RuntimeException {
    private static final long serialVersionUID = 1;

    MigrationException(String message) {
        super(message);
    }

    MigrationException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Sets the thread's interrupt flag again, and returns the exception to throw. */
    static MigrationException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new MigrationException("interrupted; it is safe to repeat this step", cause);
    }

    /** Returns the exception to throw for the failure of another thread. */
    static MigrationException of(ExecutionException failed) {
        Throwable cause = requireNonNull(failed.getCause());
        boolean isExplained = cause instanceof MigrationException || cause instanceof EtcdException;
        return new MigrationException(isExplained ? String.valueOf(cause.getMessage()) : cause.toString(), cause);
    }
}
