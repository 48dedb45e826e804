package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.failover.BackOff;
import dev.pinwheel.etcd.internal.runtime.WaitingThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The pauses of a transaction after conflicts. It first waits for its turn among those of this client, but not for
 * ever: the one before it may be slow. Then it only has to avoid the attempts of other clients. For one thread.
 */
final class ConflictPauses implements AutoCloseable {
    private static final BackOff PAUSES = new BackOff(Duration.ofMillis(4), Duration.ofMillis(512));
    private static final long MAX_WAIT = Duration.ofSeconds(1).toNanos();
    private static final int ATTEMPTS_LEFT = 4; // At least these fit into the time until the deadline.

    private final Supplier<Optional<Duration>> timeLeft;
    private final ConflictQueues turns;
    private Optional<ConflictQueues.Turn> turn = Optional.empty();
    private int conflicts;

    /** No conflict yet. */
    ConflictPauses(Supplier<Optional<Duration>> timeLeft, ConflictQueues turns) {
        this.timeLeft = timeLeft;
        this.turns = turns;
    }

    int conflicts() {
        return conflicts;
    }

    /** An interrupt ends the pause, and the next call reports it. */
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
     * Returns the limit of a random pause in nanoseconds. It grows with the conflicts, so that the attempts of many
     * writers do not meet. Near the deadline it shrinks, so that transactions that have waited long get their turn.
     */
    static long maxPause(int conflicts, Optional<Duration> left) {
        return limited(PAUSES.pause(conflicts + 1).toNanos(), left);
    }

    private static long limited(long pause, Optional<Duration> left) {
        return left.map(time -> Math.min(pause, time.toNanos() / ATTEMPTS_LEFT)).orElse(pause);
    }

    /** Lets the next transaction of this client go on. */
    @Override
    public void close() {
        turn.ifPresent(ConflictQueues.Turn::end);
    }
}
