package dev.pinwheel.etcd.tests.simulation.run;

import dev.pinwheel.etcd.tests.simulation.ClassFinder;
import dev.pinwheel.etcd.tests.simulation.history.View;
import java.util.List;
import java.util.function.Consumer;

/**
 * A pattern of API use, from the first call to the last {@code close()}. Workloads are discovered through the static
 * {@code all()} method of every simulation class whose name ends in {@code Workloads}.
 */
public record Workload(String name, Kind kind, Consumer<Actor> code) {

    /** Determines which {@link View}s a workload runs with. */
    public enum Kind {
        /** Runs with every view. */
        WRITE,
        /** Runs only with views that call {@code joined()}. */
        JOINED,
        /** Runs with the blocking and asynchronous APIs, with and without a namespace. */
        OTHER,
        /**
         * Runs with namespaced views that have no guards. These workloads are expensive, so scripts rarely include
         * them.
         */
        LOAD
    }

    private static final List<Workload> ALL = ClassFinder.named("Workloads").stream()
            .flatMap(type -> ((List<?>) ClassFinder.call(type, "all")).stream())
            .map(Workload.class::cast)
            .toList();

    public static List<Workload> all() {
        return ALL;
    }

    public static Workload named(String name) {
        return all().stream()
                .filter(workload -> workload.name.equals(name))
                .findFirst()
                .orElseThrow();
    }

    public static Workload write(String name, Consumer<Actor> code) {
        return new Workload(name, Kind.WRITE, code);
    }

    public static Workload other(String name, Consumer<Actor> code) {
        return new Workload(name, Kind.OTHER, code);
    }

    public static Workload load(String name, Consumer<Actor> code) {
        return new Workload(name, Kind.LOAD, code);
    }

    public List<View> views() {
        return View.all().stream()
                .filter(view -> switch (kind) {
                    case WRITE -> true;
                    case JOINED -> view.joined();
                    case OTHER -> view.guards() == 0 && !view.isOnce() && !view.joined();
                    case LOAD -> view.guards() == 0 && view.namespaced();
                })
                .toList();
    }

    @Override
    public String toString() {
        return name;
    }
}
