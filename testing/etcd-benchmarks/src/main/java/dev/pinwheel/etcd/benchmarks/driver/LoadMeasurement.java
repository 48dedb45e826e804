package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.benchmarks.client.BenchmarkClient;
import dev.pinwheel.etcd.benchmarks.client.Call;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Measures every combination of v2 operation and concurrency level, after warming them all up. */
record LoadMeasurement(CommandLine line, TestCluster cluster, BenchmarkClient client, PrintStream out) {
    private static final int MILLIS_BEFORE_COUNTING = 300;

    void run() throws IOException, InterruptedException {
        createKeys();
        // Load the classes that ResourceUsage needs before the warm-up. They include FileChannelImpl, and loading it
        // later would make the JIT recompile the NIO channel methods during the measurement.
        ResourceUsage.now().since(ResourceUsage.now());
        FirstCall first =
                FirstCall.of(client, line.mode(), calls(line.ops().get(0)).get(0));
        int combinations = line.ops().size() * line.concurrencies().size();
        for (Op op : line.ops()) {
            for (int concurrency : line.concurrencies()) {
                ClosedLoop loop = ClosedLoop.start(client, line.mode(), calls(op), concurrency);
                sleep(line.warmUp().dividedBy(combinations));
                loop.stop();
            }
        }
        if (!line.takesTurns()) {
            measureAll(first);
            return;
        }
        while (awaitTurn()) {
            measureAll(first);
        }
    }

    /** Reports that this driver is idle, and waits for a line of input. Returns false at the end of the input. */
    private boolean awaitTurn() throws IOException {
        out.println("ready");
        return CallLoop.awaitTurn(System.in) >= 0;
    }

    private void measureAll(FirstCall first) throws InterruptedException {
        for (Op op : line.ops()) {
            for (int concurrency : line.concurrencies()) {
                ClosedLoop loop = ClosedLoop.start(client, line.mode(), calls(op), concurrency);
                out.println(measure(loop, op, concurrency, first).toJson());
            }
        }
    }

    private void createKeys() {
        if (line.ops().contains(Op.GET)) {
            cluster.createKeys(line.keys(), line.valueSize(), true);
        }
        if (line.ops().contains(Op.DIR)) {
            cluster.createDirectory();
        }
    }

    private Report measure(ClosedLoop loop, Op op, int concurrency, FirstCall first) throws InterruptedException {
        Thread.sleep(MILLIS_BEFORE_COUNTING);
        Results results = new Results();
        ResourceUsage before = ResourceUsage.now();
        loop.countIn(results);
        sleep(line.time());
        loop.countIn(new Results());
        ResourceUsage usage = ResourceUsage.now().since(before);
        Report report = Report.of(line, Options.nameOf(op), concurrency, results, usage, first);
        loop.stop();
        return report;
    }

    private static void sleep(Duration time) throws InterruptedException {
        Thread.sleep(time);
    }

    private List<Call> calls(Op op) {
        String value = "v".repeat(line.valueSize());
        return switch (op) {
            case GET -> forEachKey(key -> new Call(Call.Kind.GET, key));
            case SET -> forEachKey(key -> new Call(Call.Kind.SET, key, value));
            case DIR -> List.of(new Call(Call.Kind.DIR, TestCluster.DIRECTORY));
            case POST, WATCH -> throw new IllegalArgumentException("no load with " + op);
        };
    }

    private List<Call> forEachKey(Function<String, Call> call) {
        return IntStream.range(0, line.keys())
                .mapToObj(TestCluster::key)
                .map(call)
                .toList();
    }
}
