package dev.pinwheel.etcd.tests.simulation.check;

import static dev.pinwheel.etcd.tests.simulation.check.Checker.Guarantee.EVERYTHING_ENDS;
import static dev.pinwheel.etcd.tests.simulation.check.Checker.Guarantee.EVERYTHING_RETURNS;
import static dev.pinwheel.etcd.tests.simulation.check.Checker.Guarantee.NOTHING_REMAINS;
import static dev.pinwheel.etcd.tests.simulation.check.Checker.Guarantee.OUTCOMES_ARE_TRUE;
import static java.util.stream.Collectors.toMap;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.tests.simulation.history.Call;
import dev.pinwheel.etcd.tests.simulation.history.ClientSettings;
import dev.pinwheel.etcd.tests.simulation.history.DisturbanceWindow;
import dev.pinwheel.etcd.tests.simulation.history.Journal;
import dev.pinwheel.etcd.tests.simulation.history.Observations;
import dev.pinwheel.etcd.tests.simulation.history.Observations.PagedRead;
import dev.pinwheel.etcd.tests.simulation.history.StoreHistory;
import dev.pinwheel.etcd.tests.simulation.history.WorkloadStopped;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.time.Duration;
import java.util.Map;

/** Checks that each call ends in time and in a documented way, and that a closed client leaves nothing running. */
final class CompletionRules {

    private static final int FIRST_PAGE = 250;

    /** The grant of a short lease ends when that lease would count as lost. */
    private static final Duration EARLY = Duration.ofMillis(600);

    private static final Duration TOLERANCE = Duration.ofMillis(100);

    private final Checker checker;
    private final Journal journal;
    private final Map<Call, KeyRange> ranges;

    private CompletionRules(Checker checker) {
        this.checker = checker;
        this.journal = checker.journal;
        this.ranges = journal.notes(PagedRead.class).stream().collect(toMap(PagedRead::call, PagedRead::range));
    }

    static void check(Checker checker) {
        new CompletionRules(checker).checkAll();
    }

    private void checkAll() {
        journal.calls.forEach(this::check);
        for (Journal.ObserverLog observerLog : journal.notes(Journal.ObserverLog.class)) {
            checker.require(
                    observerLog.ends == 1,
                    EVERYTHING_ENDS,
                    "an observation does not end once",
                    observerLog.operation,
                    observerLog.ends);
        }
        checker.require(
                journal.uncaught.isEmpty(),
                EVERYTHING_ENDS,
                "a thread or a step of the client has thrown",
                journal.uncaught);
        checker.require(
                journal.remainingResources.isEmpty(),
                NOTHING_REMAINS,
                "a closed client has not stopped",
                journal.remainingResources);
    }

    /** Each page has a deadline, and a usage does not know how many keys others have put into its range. */
    private int pagesOf(Call call) {
        KeyRange range = ranges.get(call);
        if (range == null) {
            return 1;
        }
        StoreHistory storeHistory = checker.storeHistoryOf(call);
        long keys = storeHistory
                .between(call.start.revision(), call.end.revision())
                .map(revision -> storeHistory.at(revision, range).size())
                .max()
                .orElse(0);
        if (keys > FIRST_PAGE) {
            return Observations.MAX_PAGES;
        }
        // After a timeout the client asks for a shorter page, because the response may have been too large.
        return keys > 1 && !DisturbanceWindow.of(journal, call).isEmpty() ? 2 : 1;
    }

    private void check(Call call) {
        if (!checker.require(call.end.hasCome(), EVERYTHING_ENDS, "a call never ends", call)) {
            return;
        }
        Duration limit = call.limit
                .multipliedBy(pagesOf(call))
                .plus(TOLERANCE)
                .plus(journal.delayOf(call.client, call.start.time(), call.end.time()));
        checker.require(
                !call.end.isAfter(call.start.time().plus(limit)),
                EVERYTHING_ENDS,
                "a call ends after its deadline",
                call);
        Duration afterCancellation = journal.deadlineOf(call.client, call.start)
                .multipliedBy(2)
                .plus(TOLERANCE)
                .plus(journal.delayOf(call.client, call.start.time(), call.end.time()));
        checker.require(
                !call.limit.equals(Call.UNLIMITED)
                        || !call.end.isAfter(call.cancelled.time().plus(afterCancellation)),
                EVERYTHING_ENDS,
                "a call goes on after its cancellation",
                call);
        checker.require(
                !call.hasGivenUp
                        || !call.end.isBefore(
                                call.start.time().plus(call.minWait).minus(TOLERANCE)),
                OUTCOMES_ARE_TRUE,
                "a wait gives up before its time",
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
                            && (failure instanceof WorkloadStopped || failure instanceof InterruptedException));
        }
        checker.require(isDocumented, EVERYTHING_ENDS, "a call ends with an exception that is not documented", call);

        checker.require(
                !(failure instanceof DeadlineExceededException)
                        || hasShorterDeadline(call)
                        || !call.end.isBefore(call.start
                                .time()
                                .plus(DisturbanceWindow.min(call.limit, ClientSettings.DEADLINE))
                                .minus(EARLY)),
                EVERYTHING_RETURNS,
                "a call reports its deadline too early",
                call);
        call.wasApplied.ifPresent(
                future -> checker.require(future.isDone(), EVERYTHING_ENDS, "wasApplied() never ends", call));
        if (call.view.isOnce() && call.parts.size() == 1 && call.wasApplied.isPresent()) {
            checker.require(
                    call.settled().isPresent() || mayStayUnsettled(call),
                    EVERYTHING_RETURNS,
                    "an exactly-once write is not settled",
                    call);
        }
    }

    /** A try has its own time for each request, and an exactly-once write keeps some to find out its outcome. */
    private static boolean hasShorterDeadline(Call call) {
        return call.name.startsWith("try")
                || call.name.equals("next")
                || (call.view.isOnce() && !AllowedFailures.isRead(call));
    }

    private boolean mayStayUnsettled(Call call) {
        Duration due = DisturbanceWindow.dueAfter(journal, call.client, call.end.time());
        boolean isEnded = !journal.closingOf(call.client).isAfter(due)
                || (journal.restored.hasCome() && !journal.restored.isAfter(due));
        return checker.allows(Allowance.UNSETTLED_BY_END, isEnded) || checker.allowsLostGuard(call.client, due);
    }
}
