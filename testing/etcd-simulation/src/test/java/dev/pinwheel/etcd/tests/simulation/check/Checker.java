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
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks the promises of the public API. It sees the journal of the applications and the past of the store, and knows
 * neither the script nor the faults. Each class of the simulation whose name ends with {@code Rules} takes part, with a
 * static method {@code check(Judge)}.
 */
public final class Checker {

    public enum Guarantee {
        OUTCOMES_ARE_ACCURATE,
        NOTHING_IS_UNDONE,
        WATCHES_ARE_COMPLETE,
        OWNERSHIP_IS_ACCURATE,
        EVERY_CALL_TERMINATES,
        CLIENTS_RECOVER,
        NOTHING_LEAKS
    }

    /** A broken promise. The rule is the same for all violations of a kind, and the evidence differs. */
    public record Violation(Guarantee guarantee, String rule, String evidence) {
        @Override
        public String toString() {
            return "Violation of " + guarantee + ": " + rule + "\n    " + evidence;
        }
    }

    /** What the judge says about a run. The counts tell how often it has used each allowance, among other things. */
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

    /** Returns whether an allowance applies, and counts it if so. Ask only after the rule itself has failed. */
    boolean allows(Allowance allowance, boolean applies) {
        if (applies) {
            count("allowed: " + allowance.text);
        }
        return applies;
    }

    /** Returns whether a client was closed while it could not clean up. */
    boolean allowsLeftoversOf(String client) {
        return allows(Allowance.CLOSED_BEFORE_RECOVERY, journal.wasClosedBeforeRecovery(client));
    }

    /** Returns whether a failure is a refusal of a user who has lacked the right at some time between two moments. */
    boolean allowsDenial(Throwable failure, String client, Moment from, Moment to) {
        return allows(
                Allowance.NO_RIGHTS,
                failure instanceof RefusedException refused
                        && refused.reason() == RefusedException.Reason.PERMISSION_DENIED
                        && DisturbanceWindow.of(journal, client, from.time(), to.time())
                                .has(Disturbance.Kind.NO_RIGHTS));
    }

    /** Returns whether a guard of a client was deleted, and the history was compacted before a time. */
    boolean allowsLostGuard(String client, Duration until) {
        return allows(
                Allowance.UNSETTLED_BY_COMPACTION,
                storeHistory.compactedAt(new Moment(until, Long.MAX_VALUE)) > 0
                        && storeHistory.guardDeletions.stream()
                                .filter(guard -> storeHistory.mayBeLeaseOf(client, guard.lease()))
                                .anyMatch(guard -> guard.revision() <= journal.released.revision()));
    }

    /** Returns whether a queue has had a key without its lease between two moments. */
    boolean allowsBlockedQueue(Moment from, Moment to) {
        return allows(Allowance.FOREIGN_KEY, storeHistory.hasOverwrittenContender(from, to));
    }

    void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    /** Records a violation unless the rule holds, and returns whether it does. */
    boolean require(boolean holds, Guarantee guarantee, String rule, Object... evidence) {
        if (!holds) {
            violations.add(new Violation(
                    guarantee, rule, Stream.of(evidence).map(String::valueOf).collect(Collectors.joining("\n    "))));
        }
        return holds;
    }

    /**
     * Returns whether the past says what a call should have seen and done. A restore takes a part of the past away, and
     * uses its revisions again, so only the usages that began after the last one can be compared with it.
     */
    boolean hasStoreHistoryOf(Call call) {
        return !journal.restored.hasCome() || journal.restored.isBefore(call.workloadStart);
    }

    /** Returns the past with the keys as the view of the call names them. */
    StoreHistory storeHistoryOf(Call call) {
        return storeHistory.within(call.view.namespace());
    }
}
