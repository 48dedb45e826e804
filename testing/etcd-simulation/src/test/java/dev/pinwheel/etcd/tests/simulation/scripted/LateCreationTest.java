package dev.pinwheel.etcd.tests.simulation.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.tests.simulation.history.View;
import dev.pinwheel.etcd.tests.simulation.run.Fault;
import dev.pinwheel.etcd.tests.simulation.run.Run;
import dev.pinwheel.etcd.tests.simulation.run.Script;
import dev.pinwheel.etcd.tests.simulation.run.Script.At;
import dev.pinwheel.etcd.tests.simulation.run.Script.InjectFault;
import dev.pinwheel.etcd.tests.simulation.run.Script.InjectRequestFault;
import dev.pinwheel.etcd.tests.simulation.run.Script.StartWorkload;
import dev.pinwheel.etcd.tests.simulation.run.Script.Step;
import dev.pinwheel.etcd.tests.simulation.run.Workload;
import dev.pinwheel.etcd.tests.simulation.world.RequestFault;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a {@code putIfAbsent} request that arrives after the call has failed and the key has been deleted (K3.8). */
class LateCreationTest {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void putIfAbsent_arrivesAfterDeletion_hasEndedInDoubt(boolean isTaken) {
        List<Step> steps = new ArrayList<>();
        if (isTaken) {
            steps.add(new Step(new At(0), "a", new InjectFault(Fault.OTHERS_PUT, 2)));
        }
        steps.add(new Step(new At(100), "a", new InjectRequestFault(RequestFault.HELD, 0)));
        steps.add(new Step(new At(100), "a", new StartWorkload(Workload.named("putIfAbsent"), View.PLAIN, 1)));
        steps.add(new Step(new At(1_000), "a", new InjectFault(Fault.OTHERS_DELETE, 0)));
        steps.add(new Step(new At(1_010), "a", new InjectFault(Fault.RELEASE_HELD_REQUESTS, 0)));

        Run.Result result = Run.of(new Script(WorldOptions.of(1), steps));

        assertThat(result.violations()).isEmpty();
        assertThat(result.journal().calls.get(0).outcome()).contains(Outcome.UNKNOWN);
    }
}
