package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Retries calls while a cluster fails. Only for calls that do no harm if they take effect twice, or late.
 *
 * @param timeout how long to go on after the first failure
 * @param problems receives each failure, and an empty value after a success
 */
record Retry(Duration timeout, Consumer<Optional<String>> problems) {
    /** Outlasts an election, but reports a wrong address or certificate soon. */
    static final Retry FIRST_CALL = new Retry(Duration.ofSeconds(3), problem -> {});

    static final Retry LIMITED = new Retry(Duration.ofSeconds(30), problem -> {});

    private static final Duration PAUSE = Duration.ofMillis(250);

    <T> T get(Supplier<T> call) {
        long firstFailure = 0;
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
            }
            pause(PAUSE);
        }
    }

    static void pause(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            throw MigrationException.interrupted(e);
        }
    }

    /** Returns whether it is of no use to retry the call. */
    static boolean isFinal(EtcdException failed) {
        // A compaction ends a scan, but the next scan reads a newer revision.
        return failed instanceof CallCancelledException
                || (failed instanceof RefusedException refused
                        && refused.reason() != RefusedException.Reason.COMPACTED);
    }
}
