package dev.pinwheel.etcd.tests.simulation.check;

import static dev.pinwheel.etcd.tests.simulation.check.Checker.Guarantee.CLIENTS_RECOVER;
import static dev.pinwheel.etcd.tests.simulation.check.Checker.Guarantee.EVERY_CALL_TERMINATES;
import static dev.pinwheel.etcd.tests.simulation.check.Checker.Guarantee.NOTHING_LEAKS;
import static dev.pinwheel.etcd.tests.simulation.check.Checker.Guarantee.OUTCOMES_ARE_ACCURATE;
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

    /**
     * How early a call may time out. A grant with a short TTL times out as soon as its lease would be considered lost,
     * which can be before the call's deadline.
     */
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
                    EVERY_CALL_TERMINATES,
                    "a call observer was not notified exactly once that its call had ended",
                    observerLog.operation,
                    observerLog.ends);
        }
        checker.require(
                journal.uncaught.isEmpty(),
                EVERY_CALL_TERMINATES,
                "a client thread or internal task threw an unexpected exception",
                journal.uncaught);
        checker.require(
                journal.remainingResources.isEmpty(),
                NOTHING_LEAKS,
                "a closed client leaked resources",
                journal.remainingResources);
    }

    /**
     * Returns how many pages the call may have read, each with its own deadline. The workload can't supply this number,
     * because other clients may add keys to the range.
     */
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
        if (!checker.require(call.end.hasCome(), EVERY_CALL_TERMINATES, "a call never completed", call)) {
            return;
        }
        Duration limit = call.limit
                .multipliedBy(pagesOf(call))
                .plus(TOLERANCE)
                .plus(journal.delayOf(call.client, call.start.time(), call.end.time()));
        checker.require(
                !call.end.isAfter(call.start.time().plus(limit)), EVERY_CALL_TERMINATES, Checker.MISSED_DEADLINE, call);
        Duration afterCancellation = journal.deadlineOf(call.client, call.start)
                .multipliedBy(2)
                .plus(TOLERANCE)
                .plus(journal.delayOf(call.client, call.start.time(), call.end.time()));
        checker.require(
                !call.limit.equals(Call.UNLIMITED)
                        || !call.end.isAfter(call.cancelled.time().plus(afterCancellation)),
                EVERY_CALL_TERMINATES,
                "a call kept running after it was cancelled",
                call);
        checker.require(
                !call.hasGivenUp
                        || !call.end.isBefore(
                                call.start.time().plus(call.minWait).minus(TOLERANCE)),
                OUTCOMES_ARE_ACCURATE,
                "a timed wait gave up before its timeout",
                call);
        call.failure.ifPresent(failure -> checkFailure(call, failure));
    }

    /** Returns whether a call without a time limit had begun before its client closed, and so is cancelled (L12.4). */
    private boolean wasWaitingAtClose(Call call) {
        Duration begun = journal.afterRunning(call.client, call.start.time(), DisturbanceWindow.SOON);
        return call.limit.equals(Call.UNLIMITED)
                && journal.closingOf(call.client).isAfter(begun);
    }

    private void checkFailure(Call call, Throwable failure) {
        boolean isClosed = !call.end.isBefore(journal.closingOf(call.client));
        boolean isLeft = isClosed || call.wasCancelled;
        boolean isDocumented;
        if (failure instanceof CallCancelledException) {
            isDocumented = isLeft && failure.getCause() == null;
        } else if (failure instanceof IllegalStateException) {
            isDocumented = isClosed && !wasWaitingAtClose(call);
        } else {
            isDocumented = failure instanceof EtcdException
                    || (call.wasCancelled
                            && (failure instanceof WorkloadStopped || failure instanceof InterruptedException));
        }
        checker.require(isDocumented, EVERY_CALL_TERMINATES, "a call threw an undocumented exception", call);

        checker.require(
                !(failure instanceof DeadlineExceededException)
                        || hasShorterDeadline(call)
                        || !call.end.isBefore(call.start
                                .time()
                                .plus(DisturbanceWindow.min(call.limit, ClientSettings.DEADLINE))
                                .minus(EARLY)),
                CLIENTS_RECOVER,
                Checker.EARLY_TIMEOUT,
                call);
        call.wasApplied.ifPresent(future ->
                checker.require(future.isDone(), EVERY_CALL_TERMINATES, "wasApplied() never completed", call));
        if (call.view.isOnce() && call.parts.size() == 1 && call.wasApplied.isPresent()) {
            checker.require(
                    call.settled().isPresent() || mayStayUnsettled(call),
                    CLIENTS_RECOVER,
                    "wasApplied() did not determine the outcome of an exactly-once write",
                    call);
        }
    }

    /**
     * Returns whether the call may time out before the client's deadline. The {@code try...} methods have their own
     * request timeouts, and exactly-once writes reserve time for resolving their outcome.
     */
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
