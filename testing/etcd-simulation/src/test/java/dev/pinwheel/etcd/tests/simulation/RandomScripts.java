package dev.pinwheel.etcd.tests.simulation;

import dev.pinwheel.etcd.tests.simulation.Script.At;
import dev.pinwheel.etcd.tests.simulation.Script.Step;
import dev.pinwheel.etcd.tests.simulation.world.Mishap;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Draws a history of three clients. Each seed uses its own few usages and faults: subsets find more than all at once.
 * One seed in four has no trouble, so that nothing excuses a failure.
 */
public final class RandomScripts {

    private static final List<String> CLIENTS = List.of("a", "b", "c");

    /** What races with a call even while the cluster works. Each seed has these. */
    private static final List<Fault> RACES =
            List.of(Fault.CANCEL, Fault.TIME_OUT, Fault.OTHERS_PUT, Fault.OTHERS_DELETE, Fault.COMPACT);

    private final SplittableRandom random;
    private final List<Step> steps = new ArrayList<>();
    private final List<Usage> usages;
    private final List<Usage> loads;
    private final boolean needsLoad;
    private final List<Fault> faults;
    private final List<Mishap> mishaps;

    /** The longest pause between two steps. Long ones leave a result untouched until late effects have come. */
    private final int longestPause;

    private String client = CLIENTS.get(0);
    private int millis;

    private RandomScripts(long seed, Focus focus) {
        random = new SplittableRandom(seed);
        boolean hasTrouble = random.nextInt(4) != 0;
        List<Usage> light = usages(focus, false);
        usages = light.isEmpty() ? List.of(Usage.named("put")) : some(light, 1, 8);
        loads = usages(focus, true);
        needsLoad = light.isEmpty();
        faults = some(
                Stream.of(Fault.values())
                        .filter(fault -> hasTrouble || !fault.isTrouble())
                        .toList(),
                2,
                14);
        mishaps = hasTrouble ? some(Mishap.all(), 2, 8) : List.of();
        longestPause = one(List.of(100, 1500, 1500, 4000));
    }

    public static Script of(long seed) {
        return of(seed, Focus.EVERYTHING);
    }

    static Script of(long seed, Focus focus) {
        return new Script(WorldOptions.random(seed), new RandomScripts(seed, focus).draw());
    }

    private List<Step> draw() {
        if (random.nextInt(4) == 0) {
            CLIENTS.forEach(
                    name -> steps.add(new Step(new At(0), name, new Script.Use(Usage.named("sync"), View.PLAIN, 0))));
        }
        int count = random.nextInt(15, 45);
        int load = random.nextInt(needsLoad ? count : count * 6); // One history in six has a step with this number.
        for (int i = 0; i < count; i++) {
            // Most steps follow the one before so closely that they meet its requests.
            millis += random.nextInt(random.nextInt(3) == 0 ? longestPause : 6);
            client = random.nextBoolean() ? client : one(CLIENTS);
            if (i == load && !loads.isEmpty()) {
                if (random.nextInt(3) == 0) {
                    add(new Script.Disturb(Fault.SLOW_NETWORK, 0));
                }
                use(one(loads));
            } else if (random.nextInt(3) == 0) {
                disturb();
            } else {
                Usage usage = one(usages);
                for (int copies = random.nextInt(10) == 0 ? 4 : 1; copies > 0; copies--) {
                    use(usage);
                    millis += random.nextInt(3);
                }
            }
        }
        return List.copyOf(steps);
    }

    /** A fault that waits for a request comes in the middle of a call. */
    private void disturb() {
        Script.Trigger trigger = random.nextInt(3) == 0 ? new Script.AtRequest(random.nextInt(40)) : new At(millis);
        steps.add(new Step(trigger, client, new Script.Disturb(one(faults), random.nextInt(1000))));
    }

    /** Often aims mishaps at the requests of the usage, and a fault at one of them or the next. */
    private void use(Usage usage) {
        View view = one(usage.views());
        int guards = random.nextInt(3) == 0 ? view.guards() : 0;
        int request = newRequest(guards);
        while (!mishaps.isEmpty() && random.nextBoolean()) {
            request = newRequest(guards);
            add(new Script.Hit(one(mishaps), request));
        }
        if (random.nextInt(3) == 0) {
            Fault fault = random.nextBoolean() ? one(faults) : one(RACES);
            Script.Trigger trigger = new Script.AtRequestAfter(millis, request + random.nextInt(3) / 2);
            steps.add(new Step(trigger, client, new Script.Disturb(fault, random.nextInt(1000))));
        }
        add(new Script.Use(usage, view.withGuards(guards), random.nextInt(1000)));
    }

    /** Returns the number of a request of a usage. Each lock adds some before it. */
    private int newRequest(int guards) {
        return 3 * guards + random.nextInt(random.nextBoolean() ? 2 : 6);
    }

    private void add(Script.Action action) {
        steps.add(new Step(new At(millis), client, action));
    }

    private static List<Usage> usages(Focus focus, boolean areLoads) {
        return focus.usages().stream()
                .filter(usage -> (usage.kind() == Usage.Kind.LOAD) == areLoads)
                .toList();
    }

    private <T> List<T> some(List<T> all, int least, int bound) {
        return Stream.generate(() -> one(all))
                .limit(random.nextInt(least, bound))
                .toList();
    }

    private <T> T one(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
