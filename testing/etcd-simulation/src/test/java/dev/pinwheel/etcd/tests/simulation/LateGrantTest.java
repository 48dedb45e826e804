package dev.pinwheel.etcd.tests.simulation;

import dev.pinwheel.etcd.tests.simulation.Script.At;
import dev.pinwheel.etcd.tests.simulation.Script.Hit;
import dev.pinwheel.etcd.tests.simulation.Script.Step;
import dev.pinwheel.etcd.tests.simulation.Script.Use;
import dev.pinwheel.etcd.tests.simulation.world.Mishap;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first request of each usage, often a grant, and the one after its repetition both arrive when it is over. */
@Tag("slow")
class LateGrantTest {

    @Test
    void grantAndWrite_bothLate_breakNoPromise() {
        Search search = new Search("LateGrantTest");
        for (Usage usage : Usage.all()) {
            for (int seed = 0; seed < 4 && usage.kind() != Usage.Kind.LOAD; seed++) {
                List<Step> steps = List.of(
                        new Step(new At(100), "a", new Hit(Mishap.HELD, 0)),
                        new Step(new At(100), "a", new Hit(Mishap.HELD, 2)),
                        new Step(new At(100), "a", new Use(usage, View.PLAIN, seed)));
                search.run(new Script(WorldOptions.of(seed), steps), "-Dsimulation.whole=true");
            }
        }
        search.conclude();
    }
}
