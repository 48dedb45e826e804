package dev.pinwheel.etcd.benchmarks.driver;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;

/**
 * The driver's options for v2 benchmarks.
 *
 * @param time the duration of each measurement
 * @param warmUp the total warm-up time for all measurements
 * @param valueSize the length of each value, in characters
 * @param timeout the timeout for each call, or zero to use the client's default
 * @param period the interval between a worker's calls with {@code --fault-log}
 * @param takesTurns whether to run the measurements once per line of input, so that several drivers can alternate
 */
record CommandLine(
        List<String> endpoints,
        List<Op> ops,
        List<Integer> concurrencies,
        Duration time,
        Duration warmUp,
        int keys,
        int valueSize,
        Mode mode,
        Variant variant,
        Duration timeout,
        boolean faultLog,
        Duration period,
        boolean takesTurns) {

    /** Parses the options. Throws {@link IllegalArgumentException} with a user-facing message if any is invalid. */
    static CommandLine of(Options options) {
        CommandLine line = new CommandLine(
                options.list("--endpoints", "", CommandLine::endpoint),
                options.list("--op", "", name -> Options.named(Op.class, name)),
                options.list("--concurrency", "8", text -> Options.atLeast(1, text)),
                options.seconds("--seconds", "3"),
                options.seconds("--warmup", "2"),
                options.number("--keys", "1000", 1),
                options.number("--value-size", "100", 0),
                Mode.of(options),
                Variant.of(options),
                Duration.ofMillis(options.number("--timeout-ms", "0", 0)),
                options.has("--fault-log"),
                Duration.ofMillis(options.number("--period-ms", "5", 1)),
                options.has("--turns"));
        line.check();
        return line;
    }

    private void check() {
        Options.check(!time.isZero(), "option --seconds is 0; give the time of a measurement");
        boolean oneConcurrency = concurrencies.size() == 1;
        if (faultLog) {
            Options.check(!ops.contains(Op.DIR), "--fault-log supports get, set, post and watch");
            Options.check(oneConcurrency, "--fault-log takes one concurrency, the number of workers for each op");
        } else if (ops.contains(Op.WATCH)) {
            Options.check(ops.size() == 1, "op watch cannot be combined with other ops");
            Options.check(oneConcurrency, "op watch takes one concurrency, the number of watches");
        } else {
            Options.check(EnumSet.of(Op.GET, Op.SET, Op.DIR).containsAll(ops), "op post needs --fault-log");
        }
    }

    static String endpoint(String text) {
        if (!text.startsWith("http://") && !text.startsWith("https://")) {
            throw new IllegalArgumentException("\"" + text + "\" is not a URL such as http://127.0.0.1:2379");
        }
        return text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
    }
}
