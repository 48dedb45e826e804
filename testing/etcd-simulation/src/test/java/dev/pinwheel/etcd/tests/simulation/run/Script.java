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
 * The workloads and faults for one run. Steps are independent, so any of them can be removed.
 *
 * @param defaultClients the simulated clients that use default options. The seed picks the other clients' options
 */
public record Script(WorldOptions world, List<Step> steps, List<String> defaultClients) {

    public Script(WorldOptions world, List<Step> steps) {
        this(world, steps, List.of());
    }

    /** When a step happens. */
    public sealed interface Trigger {}

    /** Fires at a fixed time after the run starts. */
    public record At(int millis) implements Trigger {
        @Override
        public String toString() {
            return "at " + millis + " ms";
        }
    }

    /** Fires when the client sends the request with this zero-based number. Probes aren't counted. */
    public record AtRequest(int number) implements Trigger {
        @Override
        public String toString() {
            return "at request " + number;
        }
    }

    /** Like {@link AtRequest}, but only starts counting requests {@code millis} milliseconds into the run. */
    public record AtRequestAfter(int millis, int number) implements Trigger {
        @Override
        public String toString() {
            return "at request " + number + " after " + millis + " ms";
        }
    }

    /** What a step does. */
    public sealed interface Action {}

    /** Starts a workload on a new application thread. The variant seeds the workload's random choices. */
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
     * Injects a fault into the request that triggered the step. A timed step affects the client's next request.
     *
     * @param spared how many requests to skip first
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

    /** Returns a copy with the given profiles. With {@code LEAST_RIGHTS}, every workload uses a namespaced view. */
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

    /** Counts the steps that inject a request fault or a disruptive {@link Fault}. */
    public long disruptionCount() {
        return steps.stream()
                .map(Step::action)
                .filter(action -> switch (action) {
                    case InjectRequestFault _ -> true;
                    case InjectFault injection -> injection.fault().isDisruptive();
                    case StartWorkload _ -> false;
                })
                .count();
    }

    Script with(Step step) {
        return new Script(world, Stream.concat(steps.stream(), Stream.of(step)).toList(), defaultClients);
    }

    /** Minimizes a failing script, until removing any one step would make it pass. */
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
