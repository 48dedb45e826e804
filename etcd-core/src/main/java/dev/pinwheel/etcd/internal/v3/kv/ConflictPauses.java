package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.failover.BackOff;
import dev.pinwheel.etcd.internal.runtime.WaitingThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Delays a transaction's retries after conflicts. Not thread-safe.
 *
 * <p>The transaction first queues behind this client's other conflicting transactions, with a timeout in case one of
 * them is slow. Once it is first in the queue, it uses a random backoff to avoid colliding with other clients.
 */
final class ConflictPauses implements AutoCloseable {
    private static final BackOff PAUSES = new BackOff(Duration.ofMillis(4), Duration.ofMillis(512));
    private static final long MAX_WAIT = Duration.ofSeconds(1).toNanos();
    private static final int ATTEMPTS_LEFT = 4; // Leave time for this many attempts before the deadline.

    private final Supplier<Optional<Duration>> timeLeft;
    private final ConflictQueues turns;
    private Optional<ConflictQueues.Turn> turn = Optional.empty();
    private int conflicts;

    /** Creates the backoff state for one {@code transact} call. */
    ConflictPauses(Supplier<Optional<Duration>> timeLeft, ConflictQueues turns) {
        this.timeLeft = timeLeft;
        this.turns = turns;
    }

    int conflicts() {
        return conflicts;
    }

    /** Waits before the next attempt. An interrupt ends the wait and leaves the flag set, so the next request fails. */
    void pauseAfter(Bytes conflictingKey) {
        Optional<Duration> left = timeLeft.get();
        if (turn.isEmpty()) {
            turn = turns.await(conflictingKey, limited(MAX_WAIT, left));
        } else {
            long longest = maxPause(conflicts, left);
            sleep(longest > 0 ? turns.runtime().random().nextLong(longest) : 0);
        }
        conflicts++;
    }

    private void sleep(long nanos) {
        try {
            new WaitingThreads(turns.runtime()).await(() -> false, nanos);
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Returns the upper bound of the random backoff, in nanoseconds. It grows with each conflict to spread out
     * competing writers, and shrinks near the deadline to favor transactions that have waited longest.
     */
    static long maxPause(int conflicts, Optional<Duration> left) {
        return limited(PAUSES.pause(conflicts + 1).toNanos(), left);
    }

    private static long limited(long pause, Optional<Duration> left) {
        return left.map(time -> Math.min(pause, time.toNanos() / ATTEMPTS_LEFT)).orElse(pause);
    }

    /** Leaves the queue, so that this client's next transaction can proceed. */
    @Override
    public void close() {
        turn.ifPresent(ConflictQueues.Turn::end);
    }
}
