package dev.pinwheel.etcd.tests.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinwheel.etcd.tests.simulation.Script.Step;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A write with many times to live has many grants under way. Simulated threads have small stacks. */
class ManyGrantsTest {

    @Test
    void putAll_endedDuringItsGrants_doesNotOverflowTheStack() {
        View view = new View(true, true, 0, View.Writes.JOINED);
        List<Step> steps = List.of(
                new Step(new Script.At(1000), "a", new Script.Use(Usage.named("putAllWithTtl"), view, 550)),
                new Step(new Script.AtRequest(4), "a", new Script.Disturb(Fault.TIME_OUT, 848)));

        assertEquals(
                List.of(), Run.of(new Script(WorldOptions.random(550), steps)).violations());
    }
}
