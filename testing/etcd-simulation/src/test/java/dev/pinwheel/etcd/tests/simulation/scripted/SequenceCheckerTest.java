package dev.pinwheel.etcd.tests.simulation.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.tests.simulation.check.Checker;
import dev.pinwheel.etcd.tests.simulation.history.Call;
import dev.pinwheel.etcd.tests.simulation.history.RecipeHold.SequenceCall;
import dev.pinwheel.etcd.tests.simulation.history.RecipeHold.SequenceNumbers;
import dev.pinwheel.etcd.tests.simulation.history.View;
import dev.pinwheel.etcd.tests.simulation.run.Fault;
import dev.pinwheel.etcd.tests.simulation.run.Run;
import dev.pinwheel.etcd.tests.simulation.run.Script.At;
import dev.pinwheel.etcd.tests.simulation.run.Script.AtRequest;
import dev.pinwheel.etcd.tests.simulation.run.Script.InjectFault;
import dev.pinwheel.etcd.tests.simulation.run.Script.StartWorkload;
import dev.pinwheel.etcd.tests.simulation.run.Script.Step;
import dev.pinwheel.etcd.tests.simulation.run.Workload;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the checker accepts a sequence's refusal only if the sequence would otherwise go back. */
class SequenceCheckerTest extends AllowanceScenarios {
    private static final Step SEQUENCE =
            new Step(new At(100), "a", new StartWorkload(Workload.named("sequence"), View.PLAIN, 0));

    /** Deletes the key just before the read for the second block. */
    private static final Step DELETION =
            new Step(new AtRequest(2), "a", new InjectFault(Fault.OTHERS_DELETE_ITS_KEY, 0));

    @Test
    void refusal_afterADeletion_isAllowedOnlyWithItsOwnReason() {
        Run.Result result = allowed(SEQUENCE, DELETION);
        assertThat(numbers(result)).containsExactly(1L, 2L);
        assertThat(call(result, 2).failure).containsInstanceOf(RefusedException.class);

        call(result, 2).failure = Optional.of(new RefusedException(RefusedException.Reason.OTHER, "forged"));

        assertThat(result.violations()).extracting(Checker.Violation::rule).contains(FAILS);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 4})
    void refusal_whileTheKeyIsHighEnough_isFound(int index) {
        Run.Result result = allowed(SEQUENCE);

        call(result, index).failure =
                Optional.of(new RefusedException(RefusedException.Reason.ALREADY_EXISTS, "forged"));

        assertThat(result.violations()).extracting(Checker.Violation::rule).contains(FAILS);
    }

    @Test
    void repeatedNumber_afterADeletion_isFound() {
        Run.Result result = allowed(SEQUENCE, DELETION);

        numbers(result).add(2L);

        assertThat(result.violations())
                .extracting(Checker.Violation::rule)
                .contains("a sequence repeated a number or went backwards");
    }

    private static List<Long> numbers(Run.Result result) {
        return result.journal().notes(SequenceNumbers.class).get(0).numbers();
    }

    private static Call call(Run.Result result, int index) {
        return result.journal().notes(SequenceCall.class).get(index).call();
    }
}
