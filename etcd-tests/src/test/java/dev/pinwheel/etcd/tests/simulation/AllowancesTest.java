package dev.pinwheel.etcd.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tests.simulation.Script.At;
import dev.pinwheel.etcd.tests.simulation.Script.AtRequest;
import dev.pinwheel.etcd.tests.simulation.Script.Disturb;
import dev.pinwheel.etcd.tests.simulation.Script.Hit;
import dev.pinwheel.etcd.tests.simulation.Script.Step;
import dev.pinwheel.etcd.tests.simulation.Script.Use;
import dev.pinwheel.etcd.tests.simulation.world.Mishap;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The judge allows what no client can prevent, and objects to the same history without its cause. */
class AllowancesTest {

    @Test
    void closedKey_mayComeBackOnlyIfItsFenceWasDeleted() {
        Run.Result result = allowed(
                new Step(new At(100), "a", new Hit(Mishap.HELD, 1)),
                new Step(new At(100), "a", new Use(Usage.named("session"), View.PLAIN, 711)),
                new Step(new At(2700), "a", new Disturb(Fault.OTHERS_DELETE_ALL, 0)));

        result.past().guardDeletions.clear();

        assertThat(result.violations())
                .extracting(Judge.Violation::rule)
                .contains("an older value came back", "a closed key came back");
    }

    @Test
    void releasedKey_mayComeBackOnlyIfItsLeaseWasGrantedAgain() {
        Run.Result result = allowed(
                new Step(new At(100), "a", new Hit(Mishap.HELD, 0)),
                new Step(new At(100), "a", new Hit(Mishap.HELD, 2)),
                new Step(new At(100), "a", new Use(Usage.named("campaign"), View.PLAIN, 0)));

        result.past().grantedAgain.clear();

        assertThat(result.violations()).extracting(Judge.Violation::rule).contains("an older value came back");
    }

    @Test
    void revokedLease_mayBeBelievedOnlyIfItWasGrantedAgain() {
        Run.Result result = allowed(
                new Step(new At(100), "a", new Hit(Mishap.RESPONSE_LOST, 0)),
                new Step(new At(100), "a", new Use(Usage.named("grant"), View.PLAIN, 2)),
                new Step(new AtRequest(1), "a", new Disturb(Fault.OTHERS_REVOKE, 0)));

        result.past().grantedAgain.clear();

        assertThat(result.violations())
                .extracting(Judge.Violation::rule)
                .contains("something that has ended was believed to exist");
    }

    @Test
    void putIfAbsent_mayMissItsCopyOnlyIfTheKeyWasCreatedAgain() {
        Run.Result result = allowed(
                new Step(new At(100), "a", new Hit(Mishap.RESPONSE_LOST, 0)),
                new Step(new At(100), "a", new Use(Usage.named("putIfAbsent"), View.PLAIN, 1)),
                new Step(new AtRequest(1), "a", new Disturb(Fault.OTHERS_DELETE, 0)),
                new Step(new AtRequest(1), "a", new Disturb(Fault.OTHERS_PUT, 2)));

        List<Past.Entry> withoutCreation = result.past().entries().stream()
                .filter(entry -> entry.origin() != Past.Origin.OTHERS || entry.onlyDeletes())
                .toList();

        assertThat(Judge.violations(result.journal(), new Past(withoutCreation, Map.of(), 0)))
                .extracting(Judge.Violation::rule)
                .contains("the result of a write is not what it did");
    }

    private static Run.Result allowed(Step... steps) {
        Run.Result result = Run.of(new Script(WorldOptions.of(1), List.of(steps)));
        assertThat(result.violations()).isEmpty();
        return result;
    }
}
