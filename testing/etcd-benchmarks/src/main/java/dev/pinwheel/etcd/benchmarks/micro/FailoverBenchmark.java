package dev.pinwheel.etcd.benchmarks.micro;

import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.failover.EndpointRing;
import dev.pinwheel.etcd.internal.failover.FailoverCall;
import dev.pinwheel.etcd.internal.failover.RingHolder;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.Blackhole;

/** Measures the overhead of the failover logic for a call that succeeds on its first endpoint. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class FailoverBenchmark {
    private final RingHolder rings = new RingHolder(new EndpointRing(
            List.of(
                    URI.create("http://10.0.0.1:2379"),
                    URI.create("http://10.0.0.2:2379"),
                    URI.create("http://10.0.0.3:2379")),
            1,
            Set.of()));

    /** Selects an endpoint, and then records that it responded. */
    @Benchmark
    public void answered(Blackhole attempt) {
        EndpointRing startedFrom = rings.current();
        FailoverCall call = FailoverCall.on(startedFrom, CallKind.READ);
        // Keep the JIT from eliminating this allocation, because a real attempt holds on to the object.
        attempt.consume(call);
        attempt.consume(call.endpoint());
        attempt.consume(rings.report(startedFrom, call.changeAfterResponse()));
    }
}
