package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.benchmarks.client.BenchmarkClient;
import dev.pinwheel.etcd.benchmarks.client.Call;
import java.io.IOException;
import java.util.concurrent.CompletionException;

/** The first call of a client, which loads its classes and opens a connection. */
record FirstCall(String client, double millis) {

    static FirstCall of(BenchmarkClient client, Mode mode, Call call) {
        long begin = System.nanoTime();
        try {
            client.call(call, mode == Mode.ASYNC);
        } catch (IOException | EtcdException | CompletionException failed) {
            // The measurement counts its own failures.
        }
        return new FirstCall(client.name(), (System.nanoTime() - begin) / 1e6);
    }
}
