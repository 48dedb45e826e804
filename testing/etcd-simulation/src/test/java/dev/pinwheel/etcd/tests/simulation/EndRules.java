package dev.pinwheel.etcd.tests.simulation;

import static dev.pinwheel.etcd.tests.simulation.Judge.Promise.EVERYTHING_ENDS;
import static dev.pinwheel.etcd.tests.simulation.Judge.Promise.EVERYTHING_RETURNS;
import static dev.pinwheel.etcd.tests.simulation.Judge.Promise.NOTHING_REMAINS;
import static java.util.stream.Collectors.toMap;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks that each call ends in time and in a documented way, and that a closed client leaves nothing running. */
final class EndRules {

    private static final int FIRST_PAGE = 250;

    private static final Pattern REPEATED = Pattern.compile("the transaction was repeated (\\d+) times");
    private static final int MANY_CONFLICTS = 5;
    private static final Duration TOLERANCE = Duration.ofMillis(100);

    private final Judge judge;
    private final Journal journal;
    private final Map<Call, KeyRange> ranges;

    /** A call with the limit of one page, which reads all entries of a range. */
    record PagedRead(Call call, KeyRange range) {}

    private EndRules(Judge judge) {
        this.judge = judge;
        this.journal = judge.journal;
        this.ranges = journal.notes(PagedRead.class).stream().collect(toMap(PagedRead::call, PagedRead::range));
    }

    static void check(Judge judge) {
        new EndRules(judge).checkAll();
    }

    private void checkAll() {
        journal.calls.forEach(this::check);
        for (Journal.Observed observed : journal.notes(Journal.Observed.class)) {
            judge.require(
                    observed.ends == 1,
                    EVERYTHING_ENDS,
                    "an observation does not end once",
                    observed.operation,
                    observed.ends);
        }
        judge.require(
                journal.uncaught.isEmpty(),
                EVERYTHING_ENDS,
                "a thread or a step of the client has thrown",
                journal.uncaught);
        judge.require(journal.remains.isEmpty(), NOTHING_REMAINS, "a closed client has not stopped", journal.remains);
    }

    /** Each page has a deadline, and a usage does not know how many keys others have put into its range. */
    private int pagesOf(Call call) {
        KeyRange range = ranges.get(call);
        if (range == null) {
            return 1;
        }
        Past past = judge.pastOf(call);
        long keys = past.between(call.start.revision(), call.end.revision())
                .map(revision -> past.at(revision, range).size())
                .max()
                .orElse(0);
        if (keys > FIRST_PAGE) {
            return ScanUsages.MAX_PAGES;
        }
        // After a timeout the client asks for a shorter page, because the response may have been too large.
        return keys > 1 && isInTrouble(call) ? 2 : 1;
    }

    private void check(Call call) {
        if (!judge.require(call.end.hasCome(), EVERYTHING_ENDS, "a call never ends", call)) {
            return;
        }
        Duration limit = call.limit.multipliedBy(pagesOf(call)).plus(TOLERANCE).plus(journal.delayOf(call.client));
        judge.require(
                !call.end.isAfter(call.start.time().plus(limit)),
                EVERYTHING_ENDS,
                "a call ends after its deadline",
                call);
        Duration afterCancellation =
                Run.DEADLINE.multipliedBy(2).plus(TOLERANCE).plus(journal.delayOf(call.client));
        judge.require(
                !call.limit.equals(Call.UNLIMITED)
                        || !call.end.isAfter(call.cancelled.time().plus(afterCancellation)),
                EVERYTHING_ENDS,
                "a call goes on after its cancellation",
                call);
        call.failure.ifPresent(failure -> checkFailure(call, failure));
    }

    private void checkFailure(Call call, Throwable failure) {
        boolean isClosed = !call.end.isBefore(journal.closingOf(call.client));
        boolean isLeft = isClosed || call.wasCancelled;
        boolean isDocumented;
        if (failure instanceof CallCancelledException) {
            isDocumented = isLeft && failure.getCause() == null;
        } else if (failure instanceof IllegalStateException) {
            isDocumented = isClosed;
        } else {
            isDocumented = failure instanceof EtcdException
                    || (call.wasCancelled
                            && (failure instanceof Actor.Stop || failure instanceof InterruptedException));
        }
        judge.require(isDocumented, EVERYTHING_ENDS, "a call ends with an exception that is not documented", call);

        judge.require(
                isLeft || isInTrouble(call) || isAnswer(call, failure),
                EVERYTHING_RETURNS,
                "a call fails while the cluster works",
                call);

        call.wasApplied.ifPresent(
                future -> judge.require(future.isDone(), EVERYTHING_ENDS, "wasApplied() never ends", call));
        if (call.view.isOnce() && call.parts.size() == 1 && call.wasApplied.isPresent()) {
            judge.require(
                    call.settled().isPresent()
                            || judge.past.compactedAt(Moment.NEVER) > 0
                            || journal.restored.hasCome()
                            || journal.closingOf(call.client).isBefore(journal.recovered),
                    EVERYTHING_RETURNS,
                    "an exactly-once write is not settled",
                    call);
        }
    }

    private boolean isInTrouble(Call call) {
        return call.start.isBefore(journal.recovered)
                && (!call.end.isBefore(journal.failuresExcused)
                        || (!call.end.isBefore(journal.slowDisks) && !call.isSingleWrite()));
    }

    /** Returns whether a working cluster can cause the failure, with the help of other programs. */
    private boolean isAnswer(Call call, Throwable failure) {
        if (failure instanceof RefusedException refused) {
            return refused.reason() == RefusedException.Reason.LEASE_NOT_FOUND
                    || (refused.reason() == RefusedException.Reason.COMPACTED
                            && judge.past.compactedAt(call.end) > call.start.revision());
        }
        return failure instanceof LockLostException
                || isOutrun(call, failure)
                || (call.name.equals("tryAcquire")
                        && (judge.past.hasLostContender(call.start, call.end)
                                || judge.past.hasLostLease(call.start, call.end)));
    }

    /** An optimistic transaction has no place in a queue. On a slow network, others can win until its deadline. */
    private boolean isOutrun(Call call, Throwable failure) {
        Matcher repeated = REPEATED.matcher(String.valueOf(failure.getMessage()));
        if (!(failure instanceof DeadlineExceededException) || !repeated.lookingAt()) {
            return false;
        }
        List<Duration> changes = judge.pastOf(call).entries().stream()
                .filter(entry -> entry.revision() > call.start.revision() && entry.revision() <= call.end.revision())
                .filter(entry -> entry.changes().stream().anyMatch(change -> isRead(call, change.key())))
                .map(Past.Entry::time)
                .toList();
        Duration halfTime = call.start.time().plus(call.end.time()).dividedBy(2);
        return Long.parseLong(repeated.group(1)) >= MANY_CONFLICTS
                && changes.size() >= MANY_CONFLICTS
                && changes.stream().anyMatch(time -> time.compareTo(halfTime) > 0);
    }

    private static boolean isRead(Call call, String key) {
        if (call.name.equals("next")) { // The journal does not have the transactions of a recipe.
            return key.equals(call.view.key(RecipeHold.SEQUENCE));
        }
        return call.parts.stream()
                .flatMap(txn -> txn.conditions().stream())
                .anyMatch(condition -> condition.range().contains(Bytes.utf8(key)));
    }
}
