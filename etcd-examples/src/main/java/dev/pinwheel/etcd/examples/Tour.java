package dev.pinwheel.etcd.examples;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Starts the {@link Quickstart} without a shell, and passes its options on: {@code java -jar
 * etcd-examples/target/pinwheel-tour.jar}.
 */
final class Tour {
    private Tour() {}

    public static void main(String... args) {
        System.setProperty("java.util.logging.SimpleFormatter.format", "  log: %5$s%n");
        List<String> options = new ArrayList<>(List.of(args));
        // All transports are on the path, so one must be named. The user's choice comes later, and replaces this one.
        boolean isV2 = Collections.indexOfSubList(options, List.of("--api", "v2")) >= 0;
        options.addAll(0, List.of("--transport", isV2 ? "jetty" : "jdk"));
        Quickstart.main(options.toArray(String[]::new));
    }
}
