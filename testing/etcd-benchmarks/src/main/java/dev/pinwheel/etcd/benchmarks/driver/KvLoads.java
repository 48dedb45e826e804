package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.benchmarks.driver.KvLoad.Operation;
import dev.pinwheel.etcd.v3.kv.Get;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;

/**
 * Measures a list of v3 operations on one client, each at several concurrency levels.
 *
 * @param takesTurns whether to wait for a line of input before each measurement, so that several drivers can alternate
 */
record KvLoads(ClientSetup setup, Variant variant, List<KvLoad> all, String value, boolean takesTurns) {

    static KvLoads of(Options options) {
        Duration time = options.seconds("--seconds", "5");
        Duration warmUp = options.seconds("--warmup", "5");
        List<Integer> concurrencies = options.list("--concurrency", "8", text -> Options.atLeast(1, text));
        List<Operation> operations = options.list("--bench", "", name -> Options.named(Operation.class, name));
        Mode mode = Mode.of(options);
        String value = options.v3Value();
        Options.check(
                mode != Mode.ASYNC
                        || List.of(Operation.GET, Operation.PUT, Operation.FIRST)
                                .containsAll(operations),
                "--mode async measures only get, put and first");
        return new KvLoads(
                ClientSetup.of(options),
                Variant.of(options),
                operations.stream()
                        .flatMap(operation -> concurrencies.stream()
                                .map(concurrency -> new KvLoad(operation, mode, concurrency, time, warmUp, value)))
                        .toList(),
                value,
                options.has("--turns"));
    }

    void run(PrintStream out) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        try (KvCalls kv = KvCalls.connect(setup, variant)) {
            kv.get(Get.key("/first"));
            long firstMicros = (System.nanoTime() - begin) / 1_000;
            KvLoad.createKeys(kv, value);
            WatchLoad watches = new WatchLoad(kv);
            for (KvLoad load : all) {
                int rate = takesTurns ? CallLoop.awaitTurn(System.in) : 0;
                if (rate < 0) {
                    return;
                }
                switch (load.operation()) {
                    case FIRST -> out.println("bench first 1 " + firstMicros);
                    case WATCH -> watches.delivery(load.concurrency(), load.time(), load.warmUp(), out);
                    case MEMORY -> watches.memory(load.concurrency(), out);
                    case SNAPSHOT -> SnapshotLoad.run(kv::snapshot, out);
                    case GROWTH -> new Growth(load.time(), load.warmUp()).run(kv, out);
                    default -> load.run(kv, rate, out);
                }
            }
        }
    }
}
