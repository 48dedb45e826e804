package dev.pinwheel.etcd.tests.simulation.run;

import dev.pinwheel.etcd.tests.simulation.ClassFinder;
import dev.pinwheel.etcd.tests.simulation.history.View;
import java.util.List;
import java.util.function.Consumer;

/**
 * One way in which an application uses the API, from the first call to the last {@code close}. Each class of the
 * simulation whose name ends with {@code Workloads} lists some in a static method {@code all()}.
 */
public record Workload(String name, Kind kind, Consumer<Actor> code) {

    /** Which parts of a view change what the usage does. */
    public enum Kind {
        /** All of them. */
        WRITE,
        /** All of them, but the usage is only for joined views. */
        JOINED,
        /** Futures and the namespace. */
        OTHER,
        /** Futures and the kind of writes. The usage is so expensive that scripts have it rarely. */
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
