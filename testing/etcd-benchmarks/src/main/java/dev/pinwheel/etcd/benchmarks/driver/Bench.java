package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.benchmarks.client.BenchmarkClient;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * The load driver: {@code bin/bench --endpoints URL,URL --op OP …}.
 *
 * <p>By default, it prints only one line of JSON per measurement. {@code --fault-log} adds a line for each call. With
 * {@code --turns}, it prints {@code ready} and waits for a line of input before each round of measurements.
 *
 * <p>For the output of {@code --api v3}, see {@link CallLoop} and {@link FaultWorkload}. For the output of
 * {@code --compare}, see {@link KvComparison}.
 */
public final class Bench {
    private Bench() {}

    /** Runs the driver. Exits with 0 on success, 1 if the measurement fails, and 2 if the arguments are invalid. */
    public static void main(String... args) {
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        PrintStream err = new PrintStream(System.err, true, StandardCharsets.UTF_8);
        System.exit(run(out, err, args));
    }

    private enum Api {
        V2,
        V3
    }

    /** The measurement selected on the command line. */
    private interface Measurement {
        void run(PrintStream out) throws IOException, InterruptedException;
    }

    static int run(PrintStream out, PrintStream err, String... args) {
        Measurement measurement;
        try {
            measurement = measurement(new Options(args));
        } catch (IllegalArgumentException wrong) {
            err.println(wrong.getMessage());
            return 2;
        }
        try {
            measurement.run(out);
            return 0;
        } catch (IOException | EtcdException | UncheckedIOException | IllegalStateException | InterruptedException e) {
            err.println(e.getMessage());
            return 1;
        }
    }

    private static Measurement measurement(Options options) {
        if (options.parse("--api", "v2", name -> Options.named(Api.class, name)) == Api.V3) {
            if (options.has("--compare")) {
                return KvComparison.of(options)::run;
            }
            return options.has("--bench") ? KvLoads.of(options)::run : FaultWorkload.of(options)::run;
        }
        Options.check(!options.has("--compare"), "option --compare needs --api v3");
        CommandLine line = CommandLine.of(options);
        return out -> run(line, out);
    }

    private static void run(CommandLine line, PrintStream out) throws IOException, InterruptedException {
        TestCluster cluster = new TestCluster(line.endpoints());
        try (BenchmarkClient client =
                new BenchmarkClient(Options.nameOf(line.variant()), line.endpoints(), line.timeout())) {
            if (line.faultLog()) {
                new FaultLog(line, cluster, client, out).run();
            } else if (line.ops().contains(Op.WATCH)) {
                new WatchMeasurement(line, cluster, client, out).run();
            } else {
                new LoadMeasurement(line, cluster, client, out).run();
            }
        }
    }
}
