package dev.pinwheel.etcd.tests.simulation.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tests.simulation.check.Checker;
import dev.pinwheel.etcd.tests.simulation.history.Journal;
import dev.pinwheel.etcd.tests.simulation.history.Moment;
import dev.pinwheel.etcd.tests.simulation.history.RecipeHold;
import dev.pinwheel.etcd.tests.simulation.history.RecipeHold.Kind;
import dev.pinwheel.etcd.tests.simulation.history.View;
import dev.pinwheel.etcd.tests.simulation.run.Run;
import dev.pinwheel.etcd.tests.simulation.run.Script;
import dev.pinwheel.etcd.tests.simulation.run.Script.Step;
import dev.pinwheel.etcd.tests.simulation.run.Workload;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tampers with the journal of a correct run of the recipes, and verifies that the checker reports each violation. */
class RecipeCheckerTest {
    private static final List<String> WORKLOADS =
            List.of("reentrantLock", "readWriteLock", "semaphore", "shards", "sequence");

    @Test
    void eachForgery_isFound() {
        List<Step> steps = WORKLOADS.stream()
                .map(workload -> new Step(
                        new Script.At(100), "a", new Script.StartWorkload(Workload.named(workload), View.PLAIN, 0)))
                .toList();
        Run.Result result = Run.of(new Script(WorldOptions.of(1), steps));
        assertThat(result.violations()).isEmpty();
        Journal journal = result.journal();
        RecipeHold permit = first(journal, Kind.PERMIT);
        RecipeHold reentrant = first(journal, Kind.REENTRANT);

        permit.holding().lastSeenHeld = Optional.of(journal.released);
        journal.note(reentrant);
        first(journal, Kind.SHARD).holding().firstSeenLost = new Moment(Duration.ofSeconds(-9), 0);
        journal.notes(RecipeHold.SequenceNumbers.class).get(0).numbers().add(1L);
        journal.notes(RecipeHold.Request.class).forEach(request -> {
            request.call().hasGivenUp = true;
            request.call().end = request.call().start;
        });

        assertThat(result.violations())
                .extracting(Checker.Violation::rule)
                .contains(
                        "a lock, permit or shard was reported as held after its key was lost",
                        "a recipe granted a lock, permit or shard that was not free",
                        "a job kept running after its shard was lost",
                        "a recipe's onLost did not run",
                        "a sequence repeated a number or went backwards",
                        "a recipe gave up although the lock or permit was free");
    }

    private static RecipeHold first(Journal journal, Kind kind) {
        return journal.notes(RecipeHold.class).stream()
                .filter(hold -> hold.kind() == kind)
                .findFirst()
                .orElseThrow();
    }
}
