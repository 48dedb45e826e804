package dev.pinwheel.etcd.migrate;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.migrate.internal.Text;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Thrown when a migration step cannot continue, or would put data at risk. The message explains what to do. */
public final class MigrationException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Escapes the message, so callers must pass key names unescaped. */
    MigrationException(String message) {
        super(Text.escaped(message));
    }

    MigrationException(String message, Throwable cause) {
        super(Text.escaped(message), cause);
    }

    /** Appends another exception's message verbatim, because it is already escaped and may span several lines. */
    private MigrationException(String start, String explanation, @Nullable Throwable cause) {
        super(start + explanation, cause);
    }

    /** Returns an exception whose message continues with the message of its cause. */
    static MigrationException explaining(String start, EtcdException cause) {
        return new MigrationException(start, String.valueOf(cause.getMessage()), cause);
    }

    static MigrationException notCaughtUp(Duration timeout, Progress now) {
        return new MigrationException(
                "the copy is still running, but did not catch up within " + timeout.toMillis() + " ms: ",
                now.problem().orElse(now.toString()),
                null);
    }

    /** Sets the thread's interrupt flag again, and returns the exception to throw. */
    static MigrationException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new MigrationException("interrupted. It is safe to rerun this step", cause);
    }

    /** Returns the exception to throw for the failure of another thread. */
    static MigrationException of(ExecutionException failed) {
        return ofCopy(requireNonNull(failed.getCause()));
    }

    /** Returns the exception to throw for a failure while reading or copying the tree. */
    static MigrationException ofCopy(Throwable cause) {
        if (isOutOfMemory(cause)) {
            return new MigrationException(
                    "the JVM ran out of memory. The heap must be large enough for the entire v2 tree", cause);
        }
        return cause instanceof MigrationException || cause instanceof EtcdException
                ? new MigrationException("", String.valueOf(cause.getMessage()), cause)
                : new MigrationException(cause.toString(), cause);
    }

    private static boolean isOutOfMemory(@Nullable Throwable failure) {
        return failure != null && (failure instanceof OutOfMemoryError || isOutOfMemory(failure.getCause()));
    }
}
