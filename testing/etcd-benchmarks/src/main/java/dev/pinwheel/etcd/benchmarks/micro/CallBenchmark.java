package dev.pinwheel.etcd.benchmarks.micro;

import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.AsyncKeysApi;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures the client's overhead per call, using a stub transport that responds immediately. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class CallBenchmark {
    private static final String KEY = "/registry/service-0";

    private final EtcdV2Client client = EtcdV2Client.builder()
            .endpoints("http://10.0.0.1:2379", "http://10.0.0.2:2379", "http://10.0.0.3:2379")
            .transport(new InstantTransport(SampleResponses.file()))
            .quorumProbeInterval(Duration.ZERO) // Disable probes, which the stub transport cannot handle.
            .callbackExecutor(Runnable::run)
            .build();
    private final KeysApi keys = client.keys();
    private final AsyncKeysApi asyncKeys = client.async().keys();

    /** Closes the client. */
    @TearDown
    public void close() {
        client.close();
    }

    /** A blocking read. */
    @Benchmark
    public KeysResponse get() {
        return keys.get(KEY);
    }

    /** A blocking write. */
    @Benchmark
    public KeysResponse set() {
        return keys.set(KEY, "a value of some 16");
    }

    /** An asynchronous read, which completes before the method returns. */
    @Benchmark
    public KeysResponse asyncGet() {
        return asyncKeys.get(KEY).join();
    }
}
