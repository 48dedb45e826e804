package dev.pinwheel.etcd.spi.support;

import static java.util.Objects.requireNonNull;

import java.net.ConnectException;
import java.net.SocketTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Chooses which failure to report if connecting fails at every address of a host. Use one instance for each connection
 * that you open. Thread-safe.
 *
 * <p>A server often listens on only one of the two addresses of {@code localhost}. The other address's refusal must not
 * hide the real problem, such as an untrusted certificate.
 *
 * @param <E> the type of the failures
 */
public final class ConnectFailures<E extends Throwable> {

    /** How far an attempt got, in ascending order. */
    private enum Progress {
        /** For example, an IPv6 address on a machine without IPv6. */
        UNREACHABLE,
        REFUSED,
        TIMED_OUT,
        ACCEPTED
    }

    private @Nullable E chosen;
    private Progress furthest = Progress.UNREACHABLE;

    /** Creates an instance without failures. */
    public ConnectFailures() {
        // Nothing to prepare.
    }

    /**
     * Records an address's failure, and returns the one to report if no later address works. Prefers an address that
     * accepted the connection, then a timeout, then a refusal. Among equals, the first failure wins.
     *
     * @param wasAccepted whether the TCP connect had succeeded
     */
    public synchronized E add(E failure, boolean wasAccepted) {
        Progress progress = progressOf(requireNonNull(failure, "failure"), wasAccepted);
        if (chosen == null || progress.compareTo(furthest) > 0) {
            chosen = failure;
            furthest = progress;
        }
        return chosen;
    }

    private static Progress progressOf(Throwable failure, boolean wasAccepted) {
        if (wasAccepted) {
            return Progress.ACCEPTED;
        }
        if (failure instanceof SocketTimeoutException) {
            return Progress.TIMED_OUT;
        }
        return failure instanceof ConnectException ? Progress.REFUSED : Progress.UNREACHABLE;
    }
}
