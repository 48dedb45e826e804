package dev.pinwheel.etcd.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.tests.simulation.Script.At;
import dev.pinwheel.etcd.tests.simulation.Script.Disturb;
import dev.pinwheel.etcd.tests.simulation.Script.Hit;
import dev.pinwheel.etcd.tests.simulation.Script.Step;
import dev.pinwheel.etcd.tests.simulation.Script.Use;
import dev.pinwheel.etcd.tests.simulation.world.Mishap;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The request of a {@code putIfAbsent} arrives after the call has ended and others have deleted the key (K3.8). */
class LateCreationTest {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void putIfAbsent_arrivesAfterDeletion_hasEndedInDoubt(boolean isTaken) {
        List<Step> steps = new ArrayList<>();
        if (isTaken) {
            steps.add(new Step(new At(0), "a", new Disturb(Fault.OTHERS_PUT, 2)));
        }
        steps.add(new Step(new At(100), "a", new Hit(Mishap.HELD, 0)));
        steps.add(new Step(new At(100), "a", new Use(Usage.named("putIfAbsent"), View.PLAIN, 1)));
        steps.add(new Step(new At(1_000), "a", new Disturb(Fault.OTHERS_DELETE, 0)));
        steps.add(new Step(new At(1_010), "a", new Disturb(Fault.RELEASE_HELD_REQUESTS, 0)));

        Run.Result result = Run.of(new Script(WorldOptions.of(1), steps));

        assertThat(result.violations()).isEmpty();
        assertThat(result.journal().calls.get(0).outcome()).contains(Outcome.UNKNOWN);
    }
}
