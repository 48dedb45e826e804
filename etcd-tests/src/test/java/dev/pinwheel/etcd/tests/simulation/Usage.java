package dev.pinwheel.etcd.tests.simulation;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One way in which an application uses the API, from the first call to the last {@code close}. */
record Usage(String name, Kind kind, Consumer<Actor> code) {

    /** Which parts of a view change what the usage does. */
    enum Kind {
        /** All of them. */
        WRITE,
        /** Futures and the namespace. */
        OTHER
    }

    static List<Usage> all() {
        return Stream.of(KeyUsages.all(), WatchUsages.all(), LeaseUsages.all(), LockUsages.all())
                .flatMap(List::stream)
                .toList();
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

    List<View> views() {
        return View.all().stream()
                .filter(view -> kind == Kind.WRITE || (view.guards() == 0 && !view.isOnce()))
                .toList();
    }

    @Override
    public String toString() {
        return name;
    }
}
