package dev.pinwheel.etcd.tests.simulation.run;

import dev.pinwheel.etcd.tests.simulation.history.View;
import dev.pinwheel.etcd.tests.simulation.world.EnvironmentProfile;
import dev.pinwheel.etcd.tests.simulation.world.RequestFault;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What happens in one run. Steps do not depend on each other, so any of them can be left out.
 *
 * @param defaultClients the simulated clients that set no options; the seed picks the options of the others
 */
public record Script(WorldOptions world, List<Step> steps, List<String> defaultClients) {

    public Script(WorldOptions world, List<Step> steps) {
        this(world, steps, List.of());
    }

    /** When a step happens. */
    public sealed interface Trigger {}

    /** At a time from the start of the run. */
    public record At(int millis) implements Trigger {
        @Override
        public String toString() {
            return "at " + millis + " ms";
        }
    }

    /** At a request of the step's client, counted from 0. Probes do not count. */
    public record AtRequest(int number) implements Trigger {
        @Override
        public String toString() {
            return "at request " + number;
        }
    }

    /** At a request of the step's client, counted from 0 at a time. */
    public record AtRequestAfter(int millis, int number) implements Trigger {
        @Override
        public String toString() {
            return "at request " + number + " after " + millis + " ms";
        }
    }

    /** What a step does. */
    public sealed interface Action {}

    /** Starts a thread of the application. The variant chooses the arguments. */
    public record StartWorkload(Workload workload, View view, int variant) implements Action {
        @Override
        public String toString() {
            return "start workload " + workload + " " + view + " variant " + variant;
        }
    }

    /** Causes a fault. The variant chooses the member, the key and the duration. */
    public record InjectFault(Fault fault, int variant) implements Action {
        @Override
        public String toString() {
            return "inject " + fault + " variant " + variant;
        }
    }

    /**
     * Lets something happen to the request that triggers the step, or to the client's next one.
     *
     * @param spared how many requests pass before
     */
    public record InjectRequestFault(RequestFault requestFault, int spared) implements Action {
        @Override
        public String toString() {
            return "inject " + requestFault + " into the next request"
                    + (spared == 0 ? "" : " after skipping " + spared);
        }
    }

    public record Step(Trigger trigger, String client, Action action) {
        @Override
        public String toString() {
            return trigger + ", client " + client + ": " + action;
        }
    }

    /** Returns this script on other days. With least rights, an application stays within its namespace. */
    public Script on(Set<EnvironmentProfile> profiles) {
        return new Script(
                world.withProfiles(profiles),
                profiles.contains(EnvironmentProfile.LEAST_RIGHTS)
                        ? steps.stream().map(Script::inNamespace).toList()
                        : steps,
                defaultClients);
    }

    private static Step inNamespace(Step step) {
        if (step.action() instanceof StartWorkload start) {
            View old = start.view();
            View view = new View(old.futures(), true, old.guards(), old.writes(), old.joined());
            return new Step(step.trigger(), step.client(), new StartWorkload(start.workload(), view, start.variant()));
        }
        return step;
    }

    /** Counts the mishaps, and the faults that trouble the clients wherever they happen. */
    public long disruptionCount() {
        return steps.stream()
                .map(Step::action)
                .filter(action -> action instanceof InjectRequestFault
                        || (action instanceof InjectFault injection
                                && injection.fault().isDisruptive()))
                .count();
    }

    Script with(Step step) {
        return new Script(world, Stream.concat(steps.stream(), Stream.of(step)).toList(), defaultClients);
    }

    /** Returns a script that still fails, and does not if any one step is left out. */
    public Script shrink(Predicate<Script> fails) {
        Script shortest = this;
        for (int size = Math.max(1, steps.size() / 2); ; size = Math.max(1, size / 2)) {
            int before = shortest.steps.size();
            for (int from = 0; from < shortest.steps.size(); ) {
                List<Step> fewer = new ArrayList<>(shortest.steps);
                fewer.subList(from, Math.min(fewer.size(), from + size)).clear();
                Script candidate = new Script(world, List.copyOf(fewer), defaultClients);
                if (fails.test(candidate)) {
                    shortest = candidate;
                } else {
                    from += size;
                }
            }
            if (size == 1 && shortest.steps.size() == before) {
                return shortest;
            }
        }
    }

    @Override
    public String toString() {
        return world
                + (defaultClients.isEmpty() ? "" : ", clients with default settings: " + defaultClients)
                + steps.stream().map(step -> "\n  " + step).collect(Collectors.joining());
    }
}
