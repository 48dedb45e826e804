package dev.pinwheel.etcd.tests.simulation.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinwheel.etcd.testing.Sampled;
import dev.pinwheel.etcd.tests.simulation.run.Run;
import dev.pinwheel.etcd.tests.simulation.run.Script;
import dev.pinwheel.etcd.tests.simulation.workload.Feature;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/** Runs three clients that use all features on a few keys, while injecting random faults. */
class RandomHistoriesTest {
    private static final int SAMPLE = Feature.ROTATION;

    @Test
    @Tag(Sampled.TAG)
    void histories_keepAllGuarantees() {
        long first = Long.getLong("simulation.seed", 1);
        long count = Long.getLong(
                "simulation.histories", Long.getLong("simulation.seed") == null ? Sampled.count(SAMPLE) : 1);
        search(first, count);
    }

    @Test
    @Tag("slow")
    @Timeout(value = 10, unit = TimeUnit.MINUTES) // Allows for a busy machine.
    @DisabledIfSystemProperty(named = "simulation.seed", matches = ".+")
    void moreHistories_keepAllGuarantees() {
        search(1001, 6L * SAMPLE);
    }

    private static void search(long first, long count) {
        Search search = new Search("RandomHistoriesTest");
        LongStream.range(first, first + count).forEach(seed -> search.runHistory(seed, SearchFilter.ofProperties()));
        search.conclude();
    }

    @Test
    void sameSeed_givesSameTrace() {
        assertReplays(1);
    }

    @Test
    @Tag("slow")
    void moreSeeds_giveSameTraces() {
        assertReplays(2);
        assertReplays(3);
    }

    private static void assertReplays(long seed) {
        Script script = RandomScripts.of(seed);
        assertEquals(Run.of(script).trace().lines(), Run.of(script).trace().lines(), "seed " + seed);
    }
}
