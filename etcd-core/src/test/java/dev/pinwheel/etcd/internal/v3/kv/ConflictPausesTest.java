package dev.pinwheel.etcd.internal.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the backoff after a transaction conflict, by simulating writers that compete for one key. */
class ConflictPausesTest {
    private static final long MILLISECOND = 1_000_000;
    private static final long DEADLINE = 3_000 * MILLISECOND;
    private static final long END = 20 * DEADLINE;

    /** One writer's attempt. It succeeds if the key is still at {@code revision} at the time {@code commitsAt}. */
    private record Attempt(long began, long commitsAt, int conflicts, long revision) {}

    @ParameterizedTest
    @ValueSource(ints = {2, 8, 32})
    void manyWritersOfAKey_getTheirTurnBeforeTheDeadline(int writers) {
        Random random = new Random(writers);
        PriorityQueue<Attempt> attempts = new PriorityQueue<>(Comparator.comparingLong(Attempt::commitsAt));
        for (int i = 0; i < writers; i++) {
            attempts.add(new Attempt(0, duration(random), 0, 0));
        }
        long revision = 0;
        int late = 0;
        // Each retry goes through the queue twice: first to read the key after its backoff (marked by revision -1), and
        // then to commit.
        while (attempts.element().commitsAt() < END) {
            Attempt next = attempts.remove();
            long now = next.commitsAt();
            if (next.revision() < 0) {
                attempts.add(new Attempt(next.began(), now + duration(random), next.conflicts(), revision));
            } else if (next.revision() == revision) {
                revision++;
                attempts.add(new Attempt(now, now + duration(random), 0, revision));
            } else if (now - next.began() > DEADLINE) {
                late++;
                attempts.add(new Attempt(now, now + duration(random), 0, revision));
            } else {
                Duration left = Duration.ofNanos(DEADLINE - (now - next.began()));
                long longest = ConflictPauses.maxPause(next.conflicts(), Optional.of(left));
                long pause = (long) (random.nextDouble() * longest);
                attempts.add(new Attempt(next.began(), now + pause, next.conflicts() + 1, -1));
            }
        }
        assertThat(revision).isGreaterThan(20_000);
        assertThat(late).isLessThan(5);
    }

    @Test
    void conflictsOfOneClient_goOnOneAfterTheOther() {
        ConflictQueues turns = new ConflictQueues(new SystemRuntime());
        Bytes key = Bytes.utf8("a");
        CompletableFuture<Optional<ConflictQueues.Turn>> second;
        try (ConflictPauses first = new ConflictPauses(Optional::empty, turns)) {
            first.pauseAfter(key);
            second = CompletableFuture.supplyAsync(
                    () -> turns.await(key, Duration.ofMinutes(5).toNanos()));
            assertThat(turns.await(key, 20 * MILLISECOND)).isEmpty();
            assertThat(second).isNotDone();
        }
        ConflictQueues.Turn next = second.join().orElseThrow();
        assertThat(turns.await(key, 0)).isEmpty();
        next.end();
        assertThat(turns.await(key, 0)).isPresent();
    }

    @Test
    void parkReturnsEarly_thePauseGoesOn() {
        AtomicLong now = new AtomicLong();
        ConflictQueues turns = new ConflictQueues(new SystemRuntime() {
            @Override
            public long nanoTime() {
                return now.get();
            }

            @Override
            public RandomGenerator random() {
                return new Random() {
                    @Override
                    public long nextLong(long bound) {
                        return 5 * MILLISECOND;
                    }
                };
            }

            @Override
            public void park(long nanos) {
                now.addAndGet(MILLISECOND); // Return early, as if woken by a stale unpark().
            }
        });
        try (ConflictPauses pauses = new ConflictPauses(Optional::empty, turns)) {
            pauses.pauseAfter(Bytes.utf8("a")); // The first call only joins the queue, without a backoff.
            pauses.pauseAfter(Bytes.utf8("a"));
        }
        assertThat(now).hasValue(5 * MILLISECOND);
    }

    /** Returns a random delay between a transaction's read and its commit. */
    private static long duration(Random random) {
        return (long) ((1 + 3 * random.nextDouble()) * MILLISECOND);
    }
}
