package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Searches the keys below the name of an election for candidates. Each search is a value. */
record Candidates(LockQueue queue, KvOperations operations) {
    private static final Comparator<KeyValue> BY_AGE = Comparator.comparing(KeyValue::createRevision);

    /** A page as it was read. */
    private record Found(List<KeyValue> candidates, long revision, Optional<CandidatePage> next) {}

    /** Finds the leader, at one revision. */
    Steps<Optional<KeyValue>> leader() {
        return oldest(CandidatePage.first(queue), 0, Optional.empty()).then(Steps::done, failure -> {
            if (Refusals.is(failure, Reason.COMPACTED)) {
                return leader();
            }
            throw failure;
        });
    }

    private Steps<Optional<KeyValue>> oldest(CandidatePage page, long revision, Optional<KeyValue> before) {
        return read(page, revision, UnaryOperator.identity()).then(found -> {
            Optional<KeyValue> oldest =
                    Stream.concat(before.stream(), found.candidates().stream()).min(BY_AGE);
            return found.next()
                    .map(next -> oldest(next, found.revision(), oldest))
                    .orElseGet(() -> Steps.done(oldest));
        });
    }

    /**
     * Finds the place of a candidate. The pages need no common revision, because no candidate can enter before it.
     *
     * @param calls gives each page its deadline
     */
    Steps<QueuePlace> place(long leaseId, long entered, Calls calls) {
        return place(CandidatePage.first(queue), leaseId, entered, calls);
    }

    private Steps<QueuePlace> place(CandidatePage page, long leaseId, long entered, Calls calls) {
        return read(page, 0, read -> inTime(read, calls))
                .then(found -> found.candidates().stream()
                        .filter(other -> other.createRevision() < entered)
                        .max(BY_AGE)
                        .map(other -> Steps.<QueuePlace>done(new QueuePlace.Behind(other, entered, found.revision())))
                        .or(() -> found.next().map(next -> place(next, leaseId, entered, calls)))
                        .orElseGet(() -> inTime(first(leaseId, entered), calls)));
    }

    private Steps<QueuePlace> first(long leaseId, long entered) {
        return operations
                .get(Get.key(queue.keyOf(leaseId)))
                .map(own -> own.first()
                        .filter(entry -> entry.createRevision() == entered)
                        .<QueuePlace>map(entry -> new QueuePlace.First(entered, own.revision()))
                        .orElseGet(QueuePlace.Gone::new));
    }

    private Steps<Found> read(CandidatePage page, long revision, UnaryOperator<Steps<Get.Result>> limit) {
        return limit.apply(operations.get(page.read().atRevision(revision)))
                .then(
                        found -> Steps.done(new Found(
                                found.entries().stream()
                                        .filter(queue::isContender)
                                        .toList(),
                                found.revision(),
                                page.next(found))),
                        failure -> read(page.smallerAfter(failure).orElseThrow(() -> failure), revision, limit));
    }

    private static <T> Steps<T> inTime(Steps<T> request, Calls calls) {
        return options -> request.start(options.until(calls.newDeadline()));
    }
}
