package dev.pinwheel.etcd.tests.simulation;

import java.util.List;
import java.util.function.Consumer;

/**
 * One way in which an application uses the API, from the first call to the last {@code close}. Each class of this
 * package whose name ends with {@code Usages} lists some in a static method {@code all()}.
 */
record Usage(String name, Kind kind, Consumer<Actor> code) {

    /** Which parts of a view change what the usage does. */
    enum Kind {
        /** All of them. */
        WRITE,
        /** All of them, but the usage is only for joined views. */
        JOINED,
        /** Futures and the namespace. */
        OTHER,
        /** Futures and the kind of writes. The usage is so expensive that scripts have it rarely. */
        LOAD
    }

    private static final List<Usage> ALL = Parts.named("Usages").stream()
            .flatMap(type -> ((List<?>) Parts.call(type, "all")).stream())
            .map(Usage.class::cast)
            .toList();

    static List<Usage> all() {
        return ALL;
    }

    static Usage named(String name) {
        return all().stream()
                .filter(usage -> usage.name.equals(name))
                .findFirst()
                .orElseThrow();
    }

    static Usage write(String name, Consumer<Actor> code) {
        return new Usage(name, Kind.WRITE, code);
    }

    static Usage other(String name, Consumer<Actor> code) {
        return new Usage(name, Kind.OTHER, code);
    }

    static Usage load(String name, Consumer<Actor> code) {
        return new Usage(name, Kind.LOAD, code);
    }

    List<View> views() {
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
