package dev.pinwheel.etcd.benchmarks.micro;

import dev.pinwheel.etcd.micrometer.EtcdMetrics;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures the overhead that observers add to a call, using a stub transport that responds immediately. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class ObserverBenchmark {

    /** The kinds of observer to compare. */
    public enum Observer {
        NONE,
        EMPTY,
        TIMER,
        OBSERVATION
    }

    /** The observer to use in this run. */
    @Param
    public Observer observer = Observer.NONE;

    @SuppressWarnings("NullAway.Init") // JMH calls connect() first.
    private EtcdV2Client client;

    /** Builds the client. */
    @Setup
    public void connect() {
        MeterRegistry meters = new SimpleMeterRegistry();
        meters.config().meterFilter(EtcdMetrics.histogramBuckets());
        ObservationRegistry observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(new DefaultMeterObservationHandler(meters));
        EtcdV2Client.Builder builder = EtcdV2Client.builder()
                .endpoints("http://etcd.invalid:2379")
                .transport(new InstantTransport(SampleResponses.file()));
        client = switch (observer) {
            case NONE -> builder.build();
            case EMPTY -> builder.observer(call -> result -> {}).build();
            case TIMER -> new EtcdMetrics(meters).build(builder);
            case OBSERVATION ->
                new EtcdMetrics(meters).withObservations(observations).build(builder);
        };
    }

    /** Closes the client. */
    @TearDown
    public void close() {
        client.close();
    }

    /** A blocking read. */
    @Benchmark
    public KeysResponse get() {
        return client.keys().get("/registry/service-0");
    }
}
