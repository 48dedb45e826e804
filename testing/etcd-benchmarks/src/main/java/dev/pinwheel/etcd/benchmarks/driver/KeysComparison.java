package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.benchmarks.client.BenchmarkClient;
import dev.pinwheel.etcd.benchmarks.driver.Comparison.Subject;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/** Runs a {@link Comparison} of v2 operations. {@code lines} holds the options for each client being compared. */
record KeysComparison(List<CommandLine> lines, Comparison comparison) {

    static KeysComparison of(Options options) {
        Comparison comparison = Comparison.of(options);
        List<Op> ops = options.list("--compare", "", name -> Options.named(Op.class, name));
        Options.check(List.of(Op.GET, Op.SET, Op.DIR).containsAll(ops), "--compare supports get, set and dir");
        List<CommandLine> lines = comparison.variants().stream()
                .map(variant -> CommandLine.of(options, ops, variant))
                .toList();
        return new KeysComparison(lines, comparison);
    }

    void run(PrintStream out) throws IOException, InterruptedException {
        List<BenchmarkClient> clients = new ArrayList<>();
        try {
            List<Subject> subjects = new ArrayList<>();
            for (CommandLine line : lines) {
                BenchmarkClient client = line.variant().connect(line.endpoints(), line.timeout(), line.mode());
                clients.add(client);
                LoadMeasurement load = new LoadMeasurement(line, new TestCluster(line.endpoints()), client, out);
                load.createKeys();
                for (Op op : line.ops()) {
                    subjects.add(new Subject(op, line.variant(), (callers, time) -> load.turn(op, callers, time)));
                }
            }
            comparison.run(subjects, out);
        } finally {
            for (BenchmarkClient client : clients) {
                client.close();
            }
        }
    }
}
