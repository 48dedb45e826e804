package dev.pinwheel.etcd.tests.simulation;

import dev.pinwheel.etcd.tests.simulation.Script.At;
import dev.pinwheel.etcd.tests.simulation.Script.Step;
import dev.pinwheel.etcd.tests.simulation.world.Mishap;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Runs each usage in each view without a fault, and then again with each mishap and each fault at each of its requests.
 * By default it runs a fixed sample of the second kind; {@code -Dsimulation.every=1} runs all.
 */
class SweepTest {

    private static final String CLIENT = "a";
    private static final int START = 1000;

    /** Requests after this time only keep things alive. */
    private static final Duration LAST_REQUEST = Duration.ofMillis(START + 3000);

    @Test
    void eachUsage_keepsAllPromises_underEachMishap() {
        int every = Integer.getInteger("simulation.every", 997);
        String only = System.getProperty("simulation.case", "");
        Search search = new Search("SweepTest");
        int cases = 0;
        for (Usage usage : Usage.all()) {
            for (int number = 0; number < usage.views().size(); number++) {
                String name = usage + "/" + number + "/";
                if (!name.startsWith(only) && !only.startsWith(name)) {
                    continue;
                }
                Script calm = calm(usage, usage.views().get(number), Math.floorMod(name.hashCode(), 1000));
                List<Script> scripts = disturbed(calm, search.run(calm, "-Dsimulation.case=" + name));
                for (int i = 0; i < scripts.size(); i++, cases++) {
                    if (only.length() > name.length() ? only.equals(name + i) : cases % every == 0) {
                        search.run(scripts.get(i), "-Dsimulation.case=" + name + i);
                    }
                }
            }
        }
        System.out.println("SweepTest: the whole sweep has " + cases + " cases");
        search.conclude();
    }

    /**
     * Some keys exist before, others change them meanwhile, and a second client competes for what the first one holds.
     */
    private static Script calm(Usage usage, View view, int variant) {
        List<Step> steps = new ArrayList<>();
        for (int key = 0; key < 3; key++) {
            if (key != variant % 4) {
                steps.add(new Step(new At(0), CLIENT, new Script.Disturb(Fault.OTHERS_PUT, key)));
            }
        }
        if (variant % 3 == 0) {
            steps.add(new Step(new At(0), CLIENT, new Script.Disturb(Fault.OTHERS_REGISTER, variant)));
        }
        steps.add(new Step(new At(START), CLIENT, new Script.Use(usage, view, variant)));
        if (usage.kind() == Usage.Kind.OTHER) {
            steps.add(new Step(
                    new At(START + variant % 2 * 200 - 100), "b", new Script.Use(usage, View.PLAIN, variant + 1)));
        }
        steps.add(new Step(new At(START + 1500), CLIENT, new Script.Disturb(Fault.OTHERS_PUT, variant)));
        return new Script(WorldOptions.random(variant), List.copyOf(steps));
    }

    /** Returns a script for each thing that can happen at each request. */
    private static List<Script> disturbed(Script calm, Optional<Run.Result> result) {
        long requests = result.stream()
                .flatMap(run -> run.requests().get(CLIENT).stream())
                .filter(time -> time.compareTo(LAST_REQUEST) < 0)
                .count();
        List<Script> scripts = new ArrayList<>();
        for (int request = 0; request < requests; request++) {
            Script.Trigger trigger = new Script.AtRequest(request);
            Mishap.all().forEach(mishap -> scripts.add(calm.with(new Step(trigger, CLIENT, new Script.Hit(mishap)))));
            for (Fault fault : Fault.values()) {
                scripts.add(calm.with(new Step(trigger, CLIENT, new Script.Disturb(fault, scripts.size()))));
            }
        }
        return scripts;
    }
}
