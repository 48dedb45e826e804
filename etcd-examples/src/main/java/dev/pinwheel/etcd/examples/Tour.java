package dev.pinwheel.etcd.examples;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Starts the {@link Quickstart} without a shell script, and forwards all options to it: {@code java -jar
 * etcd-examples/target/pinwheel-tour.jar}.
 */
final class Tour {
    private Tour() {}

    public static void main(String... args) {
        System.setProperty("java.util.logging.SimpleFormatter.format", "  log: %5$s%n");
        List<String> options = new ArrayList<>(List.of(args));
        // All transports are on the class path, so choose a default. It goes first, so the user's --transport wins.
        boolean isV2 = Collections.indexOfSubList(options, List.of("--api", "v2")) >= 0;
        options.addAll(0, List.of("--transport", isV2 ? "jetty" : "jdk"));
        Quickstart.main(options.toArray(String[]::new));
    }
}
