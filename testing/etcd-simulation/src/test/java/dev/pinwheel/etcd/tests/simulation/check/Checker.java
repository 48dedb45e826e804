package dev.pinwheel.etcd.tests.simulation.check;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.tests.simulation.ClassFinder;
import dev.pinwheel.etcd.tests.simulation.history.Call;
import dev.pinwheel.etcd.tests.simulation.history.Disturbance;
import dev.pinwheel.etcd.tests.simulation.history.DisturbanceWindow;
import dev.pinwheel.etcd.tests.simulation.history.Journal;
import dev.pinwheel.etcd.tests.simulation.history.Moment;
import dev.pinwheel.etcd.tests.simulation.history.StoreHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks the public API's guarantees by comparing the applications' journal with the store's history. The checker never
 * sees the script.
 *
 * <p>It calls the static {@code check(Checker)} method of every simulation class whose name ends in {@code Rules}.
 */
public final class Checker {
    static final String MISSED_DEADLINE = "a call completed after its deadline";
    static final String EARLY_TIMEOUT = "a call timed out before its deadline";

    /** The rules that compare a call's duration with its deadline. They are unreliable on an overloaded machine. */
    public static final Set<String> DEADLINE_RULES = Set.of(MISSED_DEADLINE, EARLY_TIMEOUT);

    public enum Guarantee {
        OUTCOMES_ARE_ACCURATE,
        NOTHING_IS_UNDONE,
        WATCHES_ARE_COMPLETE,
        OWNERSHIP_IS_ACCURATE,
        EVERY_CALL_TERMINATES,
        CLIENTS_RECOVER,
        NOTHING_LEAKS
    }

    /**
     * A violated guarantee. {@code rule} is a fixed description, and {@code evidence} has the details of this
     * occurrence.
     */
    public record Violation(Guarantee guarantee, String rule, String evidence) {
        @Override
        public String toString() {
            return "Violation of " + guarantee + ": " + rule + "\n    " + evidence;
        }
    }

    /** The violations found in a run, and statistics such as how often each allowance was used. */
    public record CheckResult(List<Violation> violations, SortedMap<String, Long> counts) {}

    private static final List<Class<?>> RULES = ClassFinder.named("Rules");

    final Journal journal;
    final StoreHistory storeHistory;
    private final List<Violation> violations = new ArrayList<>();
    private final SortedMap<String, Long> counts = new TreeMap<>();

    private Checker(Journal journal, StoreHistory storeHistory) {
        this.journal = journal;
        this.storeHistory = storeHistory;
    }

    public static List<Violation> violations(Journal journal, StoreHistory storeHistory) {
        return check(journal, storeHistory).violations();
    }

    public static CheckResult check(Journal journal, StoreHistory storeHistory) {
        Checker checker = new Checker(journal, storeHistory);
        RULES.forEach(rules -> ClassFinder.call(rules, "check", checker));
        return new CheckResult(List.copyOf(checker.violations), checker.counts);
    }

    /**
     * Returns {@code applies}, and counts one use of the allowance if it is true. To keep the counts accurate, call
     * this only after the rule's own check has failed.
     */
    boolean allows(Allowance allowance, boolean applies) {
        if (applies) {
            count("allowed: " + allowance.text);
        }
        return applies;
    }

    /** Returns whether the client may leave keys or leases behind because it was closed before it had recovered. */
    boolean allowsLeftoversOf(String client) {
        return allows(Allowance.CLOSED_BEFORE_RECOVERY, journal.wasClosedBeforeRecovery(client));
    }

    /** Returns whether the client may leave this lease and its keys behind. */
    boolean allowsLeftoversOf(String client, long lease) {
        return allowsLeftoversOf(client)
                || allows(Allowance.IN_USE_AT_CLOSE, ClosingRules.hasHolderThatOutlastedTheWait(this, lease));
    }

    /** Returns whether the failure is a permission error, and the user really lacked permission during the interval. */
    boolean allowsDenial(Throwable failure, String client, Moment from, Moment to) {
        return allows(
                Allowance.NO_RIGHTS,
                failure instanceof RefusedException refused
                        && refused.reason() == RefusedException.Reason.PERMISSION_DENIED
                        && DisturbanceWindow.of(journal, client, from.time(), to.time())
                                .has(Disturbance.Kind.NO_RIGHTS));
    }

    /**
     * Returns whether a write's outcome may stay unknown because the client's idempotency key was deleted and the
     * history was compacted.
     */
    boolean allowsLostGuard(String client, Duration until) {
        return allows(
                Allowance.UNSETTLED_BY_COMPACTION,
                storeHistory.compactedAt(new Moment(until, Long.MAX_VALUE)) > 0
                        && storeHistory.guardDeletions.stream()
                                .filter(guard -> storeHistory.mayBeLeaseOf(client, guard.lease()))
                                .anyMatch(guard -> guard.revision() <= journal.released.revision()));
    }

    /** Returns whether an overwritten key, which has no lease, may have blocked a lock queue during the interval. */
    boolean allowsBlockedQueue(Moment from, Moment to) {
        return allows(Allowance.FOREIGN_KEY, storeHistory.hasOverwrittenContender(from, to));
    }

    void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    /** Records a violation if {@code holds} is false. Returns {@code holds}. */
    boolean require(boolean holds, Guarantee guarantee, String rule, Object... evidence) {
        if (!holds) {
            violations.add(new Violation(
                    guarantee, rule, Stream.of(evidence).map(String::valueOf).collect(Collectors.joining("\n    "))));
        }
        return holds;
    }

    /**
     * Returns whether the call can be checked against the store's history. A restore erases part of the history and
     * reuses its revisions, so the call's workload must have started after the last restore.
     */
    boolean hasStoreHistoryOf(Call call) {
        return !journal.restored.hasCome() || journal.restored.isBefore(call.workloadStart);
    }

    /** Returns the store's history with keys relative to the call's namespace. */
    StoreHistory storeHistoryOf(Call call) {
        return storeHistory.within(call.view.namespace());
    }
}
