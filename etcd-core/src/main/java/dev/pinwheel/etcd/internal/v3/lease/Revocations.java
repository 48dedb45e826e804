package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Futures;
import dev.pinwheel.etcd.internal.engine.Timer;
import dev.pinwheel.etcd.internal.stream.SerialExecutor;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Revokes leases that the client no longer needs, so that other clients need not wait until they expire. Tries again
 * until a member has answered (L1). Thread-safe.
 */
final class Revocations {
    private static final System.Logger LOG = System.getLogger("dev.pinwheel.etcd");
    private static final int MOST_AT_ONCE = 16;
    private static final Duration GRANT_UNDER_WAY = Duration.ofSeconds(2);

    private final Calls calls;
    private final Timer timer;
    private final RandomGenerator random;
    private final SerialExecutor steps = new SerialExecutor(Runnable::run);

    // Only the steps use the fields below.
    private final Set<Long> waiting = new LinkedHashSet<>();
    private int running;
    private int failures; // Since the last answer.
    private boolean isPausing;

    Revocations(Calls calls, Timer timer, RandomGenerator random) {
        this.calls = calls;
        this.timer = timer;
        this.random = random;
    }

    /**
     * Revokes a lease now.
     *
     * @param within limits the first attempt; later ones go on without the caller
     * @return whether the lease existed; true if no member has answered
     */
    CompletableFuture<Boolean> now(long id, Calls within) {
        return start(id, within).handle((existed, failure) -> {
            if (failure == null) {
                return existed;
            }
            if (isRepeated(id, failure)) {
                later(id);
            }
            return true;
        });
    }

    /** Revokes a lease soon. Only a few of these calls run at a time. */
    void later(long id) {
        steps.execute(() -> {
            waiting.add(id);
            next();
        });
    }

    /** Revokes a lease whose grant may still be under way: a revocation can overtake it. */
    void inDoubt(long id) {
        later(id);
        timer.after(GRANT_UNDER_WAY, () -> later(id));
    }

    private void next() {
        int most = failures == 0 ? MOST_AT_ONCE : 1; // In an outage, one is enough to notice its end.
        while (!isPausing && running < most && !waiting.isEmpty()) {
            long id = waiting.iterator().next();
            waiting.remove(id);
            running++;
            Futures.whenDone(start(id, calls), (existed, failure) -> steps.execute(() -> ended(id, failure)));
        }
    }

    private void ended(long id, @Nullable Throwable failure) {
        running--;
        if (failure == null || !isRepeated(id, failure)) {
            failures = 0;
        } else {
            waiting.add(id);
            pause();
        }
        next();
    }

    private void pause() {
        if (!isPausing) {
            isPausing = true;
            failures++;
            timer.after(
                    Retries.pause(failures, random),
                    () -> steps.execute(() -> {
                        isPausing = false;
                        next();
                    }));
        }
    }

    private CompletableFuture<Boolean> start(long id, Calls calls) {
        return calls.startInBackground(LeaseOperations.revoke(id));
    }

    private static boolean isRepeated(long id, Throwable failure) {
        if (failure instanceof RefusedException) {
            LOG.log(
                    Level.WARNING,
                    LeaseOperations.name(id) + " cannot be revoked, and ends by itself: " + failure.getMessage());
            return false;
        }
        return !(failure instanceof IllegalStateException); // The client is closed.
    }
}
