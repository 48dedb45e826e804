package dev.pinwheel.etcd.tests.simulation.check;

import static dev.pinwheel.etcd.tests.simulation.check.Checker.Guarantee.OUTCOMES_ARE_ACCURATE;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.tests.simulation.history.Call;
import dev.pinwheel.etcd.tests.simulation.history.RecipeHold;
import dev.pinwheel.etcd.tests.simulation.history.RecipeHold.SequenceCall;
import dev.pinwheel.etcd.tests.simulation.history.RecipeHold.SequenceNumbers;
import dev.pinwheel.etcd.tests.simulation.history.View;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks the sequences. The numbers of one instance always increase. Different instances share no number, unless a
 * deletion or a restore has reset the key.
 */
final class SequenceRules {
    private static final String KEY = View.ROOT + RecipeHold.SEQUENCE;

    private SequenceRules() {}

    static void check(Checker checker) {
        boolean wasReset = checker.journal.restored.hasCome()
                || checker.storeHistory
                        .changes()
                        .anyMatch(change ->
                                change.key().equals(KEY) && change.entry().isEmpty());
        Set<Long> seen = new HashSet<>();
        for (SequenceNumbers sequence : checker.journal.notes(SequenceNumbers.class)) {
            List<Long> numbers = sequence.numbers();
            checker.require(
                    numbers.equals(numbers.stream().distinct().sorted().toList())
                            && (wasReset || numbers.stream().allMatch(seen::add)),
                    OUTCOMES_ARE_ACCURATE,
                    "a sequence repeated a number or went backwards",
                    sequence);
        }
    }

    /** Returns whether a sequence refused the call while its key was not above the instance's last number. */
    static boolean explains(Checker checker, Call call, RefusedException refused) {
        return refused.reason() == RefusedException.Reason.ALREADY_EXISTS
                && checker.journal.notes(SequenceCall.class).stream()
                        .filter(next -> next.call().equals(call))
                        .anyMatch(next -> checker.storeHistory
                                .between(call.start.revision(), call.end.revision())
                                .anyMatch(revision -> firstFree(checker, revision) <= next.last()));
    }

    private static long firstFree(Checker checker, long revision) {
        KeyValue entry = checker.storeHistory.at(revision).get(KEY);
        return entry == null ? 1 : Long.parseLong(entry.value());
    }
}
