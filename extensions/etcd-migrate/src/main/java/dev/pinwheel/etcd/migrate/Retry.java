package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Retries calls while a cluster is unavailable. Only for calls that do no harm if they take effect twice, or late.
 *
 * @param timeout how long to keep retrying after the first failure
 * @param problems receives each failure, and an empty value after a success
 */
record Retry(Duration timeout, Consumer<Optional<String>> problems) {
    /** Long enough to survive a leader election, but short enough to report a wrong address or certificate quickly. */
    static final Retry FIRST_CALL = new Retry(Duration.ofSeconds(3), _ -> {});

    static final Retry LIMITED = new Retry(Duration.ofSeconds(30), _ -> {});

    private static final Duration PAUSE = Duration.ofMillis(250);

    /** Backoff for a tree over the body limit, which is unlikely to shrink soon. Each read of it blocks v2's writes. */
    private static final Duration MIN_BACKOFF = Duration.ofSeconds(2);

    private static final Duration MAX_BACKOFF = Duration.ofMinutes(1);

    <T> T get(Supplier<T> call) {
        long firstFailure = 0;
        Duration delay = Duration.ZERO;
        for (boolean isFirst = true; ; isFirst = false) {
            try {
                T result = call.get();
                problems.accept(Optional.empty());
                return result;
            } catch (EtcdException failed) {
                firstFailure = isFirst ? System.nanoTime() : firstFailure;
                if (isFinal(failed)
                        || Duration.ofNanos(System.nanoTime() - firstFailure).compareTo(timeout) > 0) {
                    throw failed;
                }
                problems.accept(Optional.ofNullable(failed.getMessage()));
                delay = nextDelay(delay, failed);
            }
            pause(delay);
        }
    }

    /** Returns how long to wait after this failure. An outage gets no backoff, so that the copy resumes promptly. */
    static Duration nextDelay(Duration previous, EtcdException failed) {
        // Only the message distinguishes an oversized response from a timeout.
        if (!String.valueOf(failed.getMessage()).contains("body limit")) {
            return PAUSE;
        }
        long doubled = Math.max(MIN_BACKOFF.toMillis(), 2 * previous.toMillis());
        return Duration.ofMillis(Math.min(doubled, MAX_BACKOFF.toMillis()));
    }

    static void pause(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            throw MigrationException.interrupted(e);
        }
    }

    /** Returns whether retrying cannot help. */
    static boolean isFinal(EtcdException failed) {
        // COMPACTED is retryable, because the next scan reads a newer revision.
        return failed instanceof CallCancelledException
                || (failed instanceof RefusedException refused
                        && refused.reason() != RefusedException.Reason.COMPACTED);
    }
}
