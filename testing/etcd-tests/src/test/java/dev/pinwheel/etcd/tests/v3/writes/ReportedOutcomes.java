package dev.pinwheel.etcd.tests.v3.writes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Records the outcome that the client reported for each write, for comparison with the cluster's history. Thread-safe.
 */
final class ReportedOutcomes {
    /** A placeholder revision for an applied write whose actual revision is not returned to the caller. */
    static final long APPLIED = 0;

    /** A placeholder revision for a conditional write whose condition failed. */
    static final long NOT_APPLIED = -1;

    private final Queue<ReportedOutcome> all = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicInteger failed = new AtomicInteger();
    private final AtomicInteger settledLater = new AtomicInteger();

    /** Identifies one operation by one writer thread. Each writer runs its operations sequentially. */
    record Step(int writer, int number) {}

    /**
     * The outcome that the client reported for one write.
     *
     * @param value the written value, which is unique to this write
     * @param wasApplied empty if the writer cancelled the write, in which case no outcome was reported
     */
    private record ReportedOutcome(
            Step step, String value, long revision, Optional<CompletableFuture<Boolean>> wasApplied) {

        /**
         * Returns whether this outcome matches the cluster's history. {@code found} is the revision at which the value
         * was written, if any.
         */
        private boolean isRight(Optional<Long> found, Optional<Boolean> applied) {
            return applied.map(it -> it == found.isPresent()).orElse(true)
                    && (revision <= 0 || found.equals(Optional.of(revision)));
        }

        /** Waits for the client to determine whether the write was applied. Returns an empty Optional if it cannot. */
        private Optional<Boolean> outcome() {
            return wasApplied.flatMap(known -> known.orTimeout(60, TimeUnit.SECONDS)
                    .handle((applied, _) -> Optional.ofNullable(applied))
                    .join());
        }
    }

    /** Checks that one writer's revisions increase from each step to the next. */
    private static final class Revisions {
        private int step;
        private long beforeStep;
        private long highest;

        private boolean isInOrder(int itsStep, long revision) {
            if (itsStep != step) {
                step = itsStep;
                beforeStep = highest;
            }
            highest = Math.max(highest, revision);
            return revision > beforeStep;
        }
    }

    /** Returns how many writes have not failed. */
    int count() {
        return count.get() - failed.get();
    }

    /** Runs a write and records its outcome. The supplier returns the write's revision. */
    void write(Step step, String value, Supplier<Long> write) {
        try {
            long revision = write.get();
            add(step, value, revision, Optional.of(CompletableFuture.completedFuture(revision != NOT_APPLIED)));
        } catch (EtcdException failure) {
            failed.incrementAndGet();
            settledLater.addAndGet(failure.outcome() == Outcome.UNKNOWN ? 1 : 0);
            add(step, value, APPLIED, Optional.of(failure.wasApplied()));
        }
    }

    void cancelled(Step step, String value) {
        add(step, value, APPLIED, Optional.empty());
    }

    private void add(Step step, String value, long revision, Optional<CompletableFuture<Boolean>> wasApplied) {
        all.add(new ReportedOutcome(step, value, revision, wasApplied));
        count.incrementAndGet();
    }

    /**
     * Checks that every reported outcome was correct, and that each writer's writes were applied in order.
     *
     * @param history maps every value ever written to its revision
     */
    void check(Map<String, Long> history) {
        Map<String, Long> unexplained = new HashMap<>(history);
        Map<Integer, Revisions> writers = new HashMap<>();
        List<String> wrong = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (ReportedOutcome reported : all) {
            Optional<Boolean> applied = reported.outcome();
            Optional<Long> found = Optional.ofNullable(unexplained.remove(reported.value()));
            if (applied.isEmpty() && reported.wasApplied().isPresent()) {
                unknown.add(reported.toString());
            }
            boolean isInOrder = found.isEmpty()
                    || writers.computeIfAbsent(reported.step().writer(), _ -> new Revisions())
                            .isInOrder(reported.step().number(), found.get());
            if (!isInOrder || !reported.isRight(found, applied)) {
                wrong.add(reported + ", but the history has " + found + (isInOrder ? "" : ", out of order"));
            }
        }
        System.out.println("exactly-once writes: " + count + ", " + failed + " failed, " + settledLater
                + " of them settled after their deadline; unknown: " + unknown.size() + ", wrong: " + wrong.size());
        assertThat(wrong).isEmpty();
        assertThat(unknown).isEmpty();
        assertThat(unexplained).isEmpty();
    }
}
