package dev.pinwheel.etcd.benchmarks.driver;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import org.eclipse.jetty.util.VirtualThreads;

/**
 * The options of the driver.
 *
 * @param time how long each measurement takes
 * @param warmUp how long the warm-up of all measurements takes together
 * @param valueSize the number of characters of each value
 * @param timeout the timeout of a call; zero for the client's default
 * @param period the time from one call of a worker to the next in the fault log
 * @param takesTurns whether to repeat the measurements for each line of input, so that other drivers can run between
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

    /** Parses the options; throws an {@link IllegalArgumentException} with a message for the user if one is wrong. */
    static CommandLine of(Options options) {
        return of(
                options,
                options.list("--op", "", name -> Options.named(Op.class, name)),
                options.parse("--variant", "apache", name -> Options.named(Variant.class, name)));
    }

    static CommandLine of(Options options, List<Op> ops, Variant variant) {
        CommandLine line = new CommandLine(
                options.list("--endpoints", "", CommandLine::endpoint),
                ops,
                options.list("--concurrency", "8", text -> Options.atLeast(1, text)),
                options.seconds("--seconds", "3"),
                options.seconds("--warmup", "2"),
                options.number("--keys", "1000", 1),
                options.number("--value-size", "100", 0),
                Mode.of(options),
                variant,
                Duration.ofMillis(options.number("--timeout-ms", "0", 0)),
                options.has("--fault-log"),
                Duration.ofMillis(options.number("--period-ms", "5", 1)),
                options.has("--turns"));
        line.check();
        return line;
    }

    private void check() {
        Options.check(!time.isZero(), "option --seconds is 0; give the time of a measurement");
        Options.check(
                mode != Mode.VIRTUAL || VirtualThreads.areSupported(),
                "mode virtual needs Java 21 or later; this is "
                        + Runtime.version().feature());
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
