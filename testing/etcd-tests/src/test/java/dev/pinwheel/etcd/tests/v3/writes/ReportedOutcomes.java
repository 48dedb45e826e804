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

/** What writers were told about their writes, to be compared with the history of the cluster. Thread-safe. */
final class ReportedOutcomes {
    /** Stands for the revision of a write that was applied, if its writer does not get the revision. */
    static final long APPLIED = 0;

    /** Stands for the revision of a write whose conditions did not hold. */
    static final long NOT_APPLIED = -1;

    private final Queue<ReportedOutcome> all = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicInteger failed = new AtomicInteger();
    private final AtomicInteger settledLater = new AtomicInteger();

    /** What one writer does at a time. It begins the next step when it was told how this one has ended. */
    record Step(int writer, int number) {}

    /**
     * What a writer was told about one write.
     *
     * @param value differs from that of all other writes
     * @param wasApplied empty if the writer has cancelled the write, and so was told nothing
     */
    private record ReportedOutcome(
            Step step, String value, long revision, Optional<CompletableFuture<Boolean>> wasApplied) {

        /** Returns whether the history agrees. {@code found} is empty if the history does not have the value. */
        private boolean isRight(Optional<Long> found, Optional<Boolean> applied) {
            return applied.map(it -> it == found.isPresent()).orElse(true)
                    && (revision <= 0 || found.equals(Optional.of(revision)));
        }

        /** Waits until it is known. Empty if it cannot be known. */
        private Optional<Boolean> outcome() {
            return wasApplied.flatMap(known -> known.orTimeout(60, TimeUnit.SECONDS)
                    .handle((applied, unknown) -> Optional.ofNullable(applied))
                    .join());
        }
    }

    /** The revisions of one writer. */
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

    /** Runs a write, which returns its revision. */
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
     * Checks that each write has taken effect as its writer was told, and that no write was overtaken by a later one of
     * the same writer.
     *
     * @param history the revisions of all values that were ever written
     */
    void check(Map<String, Long> history) {
        Map<String, Long> unexplained = new HashMap<>(history);
        Map<Integer, Revisions> writers = new HashMap<>();
        List<String> wrong = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (ReportedOutcome told : all) {
            Optional<Boolean> applied = told.outcome();
            Optional<Long> found = Optional.ofNullable(unexplained.remove(told.value()));
            if (applied.isEmpty() && told.wasApplied().isPresent()) {
                unknown.add(told.toString());
            }
            boolean isInOrder = found.isEmpty()
                    || writers.computeIfAbsent(told.step().writer(), writer -> new Revisions())
                            .isInOrder(told.step().number(), found.get());
            if (!isInOrder || !told.isRight(found, applied)) {
                wrong.add(told + ", but the history has " + found + (isInOrder ? "" : ", out of order"));
            }
        }
        System.out.println("exactly-once writes: " + count + ", " + failed + " failed, " + settledLater
                + " of them settled after their deadline; unknown: " + unknown.size() + ", wrong: " + wrong.size());
        assertThat(wrong).isEmpty();
        assertThat(unknown).isEmpty();
        assertThat(unexplained).isEmpty();
    }
}
