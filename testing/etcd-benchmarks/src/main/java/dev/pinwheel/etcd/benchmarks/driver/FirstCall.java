package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.benchmarks.client.BenchmarkClient;
import dev.pinwheel.etcd.benchmarks.client.Call;
import java.util.concurrent.CompletionException;

/** The latency of a client's first call, which includes loading classes and opening a connection. */
record FirstCall(String client, double millis) {

    static FirstCall of(BenchmarkClient client, Mode mode, Call call) {
        long begin = System.nanoTime();
        try {
            client.call(call, mode == Mode.ASYNC);
        } catch (EtcdException | CompletionException failed) {
            // Only the elapsed time matters here. Failures are counted in the measurement that follows.
        }
        return new FirstCall(client.name(), (System.nanoTime() - begin) / 1e6);
    }
}
