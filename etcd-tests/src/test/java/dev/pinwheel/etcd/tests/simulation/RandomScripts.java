package dev.pinwheel.etcd.tests.simulation;

import dev.pinwheel.etcd.tests.simulation.Script.Step;
import dev.pinwheel.etcd.tests.simulation.world.Mishap;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Draws a history of three clients. Each seed uses its own subset of usages and faults: subsets find more than all at
 * once.
 */
public final class RandomScripts {

    private static final List<String> CLIENTS = List.of("a", "b", "c");

    private RandomScripts() {}

    public static Script of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Usage> usages = subset(Usage.all(), random);
        List<Fault> faults = subset(List.of(Fault.values()), random);
        List<Mishap> mishaps = subset(Mishap.all(), random);
        List<Step> steps = new ArrayList<>();
        int millis = 0;
        for (int left = random.nextInt(20, 60); left > 0; left--) {
            // Most steps follow the one before so closely that they meet its requests.
            millis += random.nextInt(random.nextInt(3) == 0 ? 1500 : 8);
            Usage usage = one(usages, random);
            View view = one(usage.views(), random);
            int variant = random.nextInt(1000);
            Script.Action action = switch (random.nextInt(4)) {
                case 0 -> new Script.Disturb(one(faults, random), variant);
                case 1 -> new Script.Hit(one(mishaps, random));
                default ->
                    new Script.Use(
                            usage,
                            random.nextBoolean() ? view : new View(view.futures(), view.namespaced(), 0, view.writes()),
                            variant);
            };
            steps.add(new Step(new Script.At(millis), one(CLIENTS, random), action));
        }
        return new Script(WorldOptions.random(seed), List.copyOf(steps));
    }

    private static <T> List<T> subset(List<T> all, SplittableRandom random) {
        int oneIn = random.nextInt(2, 7);
        List<T> some = all.stream().filter(item -> random.nextInt(oneIn) == 0).toList();
        return some.isEmpty() ? all : some;
    }

    private static <T> T one(List<T> all, SplittableRandom random) {
        return all.get(random.nextInt(all.size()));
    }
}
