package dev.pinwheel.etcd.tests.simulation;

import static org.junit.jupiter.api.Assertions.assertAll;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/** Runs random histories and random cases of the sweep in turn, for a given time. {@code bin/simulate} starts it. */
final class TimedSearch {

    private static final int HISTORIES_OF_A_ROUND = 10;
    private static final int CASES_OF_A_ROUND = 9;

    private TimedSearch() {}

    /** Takes the minutes and the first seed. Ends with an error if a promise was broken. */
    public static void main(String[] arguments) {
        Duration time = Duration.ofMinutes(Long.parseLong(arguments[0]));
        long firstSeed = Long.parseLong(arguments[1]);
        Search histories = new Search("RandomHistoriesTest");
        Search sweep = new Search("SweepTest");
        SplittableRandom random = new SplittableRandom(firstSeed);
        List<Usage> usages = Usage.all();
        long seed = firstSeed;
        for (long start = System.nanoTime(); System.nanoTime() - start < time.toNanos(); ) {
            for (int i = 0; i < HISTORIES_OF_A_ROUND; i++, seed++) {
                histories.run(RandomScripts.of(seed), "-Dsimulation.seed=" + seed);
            }
            Usage usage = usages.get(random.nextInt(usages.size()));
            Sweep.random(usage, random).sample(sweep, usage.kind() == Usage.Kind.LOAD ? 2 : CASES_OF_A_ROUND, random);
        }
        System.out.printf("%d minutes, seeds %d to %d%n", time.toMinutes(), firstSeed, seed - 1);
        assertAll(histories::conclude, sweep::conclude);
    }
}
