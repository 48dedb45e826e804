package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.benchmarks.driver.Comparison.Subject;
import dev.pinwheel.etcd.benchmarks.driver.KvLoad.Operation;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Runs a {@link Comparison} of v3 operations. */
record KvComparison(ClientSetup setup, List<Operation> operations, Comparison comparison, String value) {

    static KvComparison of(Options options) {
        return new KvComparison(
                ClientSetup.of(options),
                options.list("--compare", "", name -> Options.named(Operation.class, name)),
                Comparison.of(options),
                options.v3Value());
    }

    void run(PrintStream out) throws IOException, InterruptedException {
        Map<Variant, KvCalls> clients = new LinkedHashMap<>();
        try {
            for (Variant variant : comparison.variants()) {
                KvCalls kv = variant.connectV3(setup);
                clients.put(variant, kv);
                KvLoad.createKeys(kv, value);
            }
            List<Subject> subjects = new ArrayList<>();
            for (Operation operation : operations) {
                clients.forEach((variant, kv) -> subjects.add(new Subject(operation, variant, load(operation, kv))));
            }
            comparison.run(subjects, out);
        } finally {
            clients.values().forEach(KvCalls::close);
        }
    }

    private Comparison.Load load(Operation operation, KvCalls kv) {
        return (concurrency, time) ->
                new KvLoad(operation, Mode.SYNC, concurrency, time, Duration.ofMillis(50), value).measure(kv);
    }
}
