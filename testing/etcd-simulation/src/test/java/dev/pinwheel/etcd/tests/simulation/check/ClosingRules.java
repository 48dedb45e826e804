package dev.pinwheel.etcd.tests.simulation.check;

import static dev.pinwheel.etcd.tests.simulation.check.Checker.Guarantee.NOTHING_LEAKS;
import static dev.pinwheel.etcd.tests.simulation.check.Checker.Guarantee.OWNERSHIP_IS_ACCURATE;

import dev.pinwheel.etcd.tests.simulation.history.DisturbanceWindow;
import dev.pinwheel.etcd.tests.simulation.history.Journal;
import dev.pinwheel.etcd.tests.simulation.history.Journal.Holding;
import dev.pinwheel.etcd.tests.simulation.history.Moment;
import dev.pinwheel.etcd.tests.simulation.history.StoreHistory.Origin;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks what a closing client does with the locks that other threads still use (L12). */
final class ClosingRules {

    /** How long thread scheduling may delay a callback or the closing of a lock. */
    private static final Duration TOLERANCE = Duration.ofMillis(20);

    private final Checker checker;
    private final Journal journal;
    private final Holding held;
    private final String client;
    private final Moment closing;

    private ClosingRules(Checker checker, Holding held) {
        this.checker = checker;
        this.journal = checker.journal;
        this.held = held;
        this.client = held.opening.client;
        this.closing = journal.closingOf(client);
    }

    static void check(Checker checker) {
        ofLocks(checker)
                .filter(rules -> checker.hasStoreHistoryOf(rules.held.opening) && rules.wasHeldAtClose())
                .forEach(ClosingRules::checkAll);
    }

    /** Returns whether a lock on this lease was still open when its closing client stopped waiting for it. */
    static boolean hasHolderThatOutlastedTheWait(Checker checker, long lease) {
        return ofLocks(checker)
                .anyMatch(rules -> rules.outlastedTheWait() && rules.lease().equals(Optional.of(lease)));
    }

    private static Stream<ClosingRules> ofLocks(Checker checker) {
        return checker.journal.allHoldings.stream()
                .filter(held -> held.kind != Holding.Kind.LEASE)
                .map(held -> new ClosingRules(checker, held))
                .filter(rules -> rules.closing.hasCome());
    }

    private boolean wasHeldAtClose() {
        return held.since.isBefore(closing)
                && held.closing.isAfter(closing.time())
                && !held.lost().isBefore(closing);
    }

    private boolean outlastedTheWait() {
        Duration wait = DisturbanceWindow.min(
                LeaseRules.marginOf(held.ttl),
                journal.deadlineOf(client, closing).dividedBy(3).multipliedBy(2));
        return held.closing.isAfter(closing.time().plus(wait).minus(TOLERANCE).minus(journal.slack));
    }

    private Optional<Long> lease() {
        return checker.storeHistory.keyCreatedAt(held.id).map(KeyValue::leaseId);
    }

    private void checkAll() {
        Duration due = journal.afterRunning(client, closing.time(), DisturbanceWindow.SOON);
        checker.require(
                !held.closing.isAfter(due) || !held.reported.isAfter(due),
                OWNERSHIP_IS_ACCURATE,
                "a holder was not told that its client was closing",
                held);
        lease().flatMap(checker.storeHistory::endOfLease)
                .filter(end -> end.origin() == Origin.REVOCATION && end.client().equals(client))
                .ifPresent(end -> checker.require(
                        !held.closing.isAfter(end.sentAt()),
                        OWNERSHIP_IS_ACCURATE,
                        "a closing client revoked the lease of a lock that was in use",
                        held,
                        end));
        lease().flatMap(checker.storeHistory::lease)
                .ifPresent(lease -> checker.require(
                        lease.renewals().higher(due) == null,
                        NOTHING_LEAKS,
                        "a lock's lease was still renewed after its client was closed",
                        held));
    }
}
