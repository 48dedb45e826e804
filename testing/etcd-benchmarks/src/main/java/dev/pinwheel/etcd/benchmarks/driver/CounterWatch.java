package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.benchmarks.client.BenchmarkClient;
import dev.pinwheel.etcd.benchmarks.client.Call;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import java.util.Optional;

/**
 * Reads a counter and then watches it for changes. Only failures are added to the results, because the time between
 * events depends on the process that writes the counter.
 */
final class CounterWatch {
    private final BenchmarkClient client;
    private final String key;
    private final Results results;
    private final LogLines log;
    private volatile Optional<BenchmarkClient.Watch> open = Optional.empty();
    private volatile boolean stopped;

    CounterWatch(BenchmarkClient client, String key, Results results, LogLines log) {
        this.client = client;
        this.key = key;
        this.results = results;
        this.log = log;
    }

    /** Reads the counter, and then logs its changes until the watch fails or is stopped. */
    void readAndWatch() {
        LogLines.Entry entry = log.begin("watch");
        try {
            KeysResponse read = client.call(new Call(Call.Kind.QUORUM_GET, key));
            entry.end("start", read.node().value());
            entry = log.begin("watch");
            try (BenchmarkClient.Watch watch = client.watch(key, read.index())) {
                open = Optional.of(watch);
                while (!stopped) {
                    entry = log.begin("watch");
                    entry.end("ok", watch.next().value());
                }
            }
        } catch (RuntimeException failure) {
            if (!stopped) {
                String errorClass = client.errorClass(failure);
                results.failed(errorClass);
                entry.end(errorClass, "");
            }
        }
    }

    void stop() {
        stopped = true;
        open.ifPresent(BenchmarkClient.Watch::close);
    }
}
