package dev.pinwheel.etcd.benchmarks.driver;

import static java.util.stream.Collectors.joining;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Parses command-line options. Every error message names the option and points to {@code --help}. */
final class Options {
    private static final String USAGE = "bin/bench --help lists the options";
    private static final Set<String> WITHOUT_VALUE = Set.of("--fault-log", "--turns");
    private static final Set<String> WITH_VALUE = Set.of(
            "--api",
            "--bench",
            "--cacert",
            "--compare",
            "--endpoints",
            "--op",
            "--concurrency",
            "--seconds",
            "--rounds",
            "--settings",
            "--warmup",
            "--keys",
            "--value-size",
            "--mode",
            "--variant",
            "--timeout-ms",
            "--period-ms");
    private static final double MAX_SECONDS = 1e6;

    private final Map<String, String> values = new HashMap<>();

    /** Reads the arguments; the last one wins if an option is repeated. */
    Options(String... arguments) {
        Iterator<String> rest = List.of(arguments).iterator();
        while (rest.hasNext()) {
            String name = rest.next();
            if (WITHOUT_VALUE.contains(name)) {
                values.put(name, "");
                continue;
            }
            check(WITH_VALUE.contains(name), "unknown option " + name);
            check(rest.hasNext(), "option " + name + " has no value");
            values.put(name, rest.next());
        }
    }

    static void check(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message + "\n" + USAGE);
        }
    }

    boolean has(String name) {
        return values.containsKey(name);
    }

    /** Parses an option. If {@code defaultValue} is empty, the option is required. */
    <T> T parse(String name, String defaultValue, Function<String, T> parser) {
        String text = values.getOrDefault(name, defaultValue);
        check(has(name) || !text.isEmpty(), "option " + name + " is missing");
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException("option " + name + ": " + wrong.getMessage() + "\n" + USAGE, wrong);
        }
    }

    <T> List<T> list(String name, String defaultValue, Function<String, T> parser) {
        return parse(name, defaultValue, text -> {
            List<T> all = new ArrayList<>();
            for (String part : text.split(",", -1)) {
                all.add(parser.apply(part));
            }
            return all;
        });
    }

    int number(String name, String defaultValue, int min) {
        return parse(name, defaultValue, text -> atLeast(min, text));
    }

    /** Returns the value that v3 benchmarks write. */
    String v3Value() {
        return "v".repeat(number("--value-size", "64", 0));
    }

    Duration seconds(String name, String defaultValue) {
        return parse(name, defaultValue, text -> {
            double seconds = number(text, Double::parseDouble);
            if (!(seconds >= 0 && seconds <= MAX_SECONDS)) {
                throw new IllegalArgumentException(text + " is not a time; give seconds, such as 3 or 0.5");
            }
            return Duration.ofNanos(Math.round(seconds * 1e9));
        });
    }

    static int atLeast(int min, String text) {
        int number = number(text, Integer::parseInt);
        if (number < min) {
            throw new IllegalArgumentException(text + " is less than " + min);
        }
        return number;
    }

    private static <T> T number(String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (NumberFormatException wrong) {
            throw new IllegalArgumentException("\"" + text + "\" is not a number", wrong);
        }
    }

    /** Returns an enum constant's name as used on the command line and in reports, such as "put-once". */
    static String nameOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static <E extends Enum<E>> E named(Class<E> type, String name) {
        return Stream.of(type.getEnumConstants())
                .filter(constant -> nameOf(constant).equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("\"" + name + "\" is not one of "
                        + Stream.of(type.getEnumConstants())
                                .map(Options::nameOf)
                                .collect(joining(", "))));
    }
}
