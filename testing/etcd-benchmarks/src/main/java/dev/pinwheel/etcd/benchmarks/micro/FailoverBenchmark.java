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

/** The decisions for a call that its first endpoint answers. */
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

    /** Which endpoint the call tries, and how its response changes the ring. */
    @Benchmark
    public void answered(Blackhole attempt) {
        EndpointRing startedFrom = rings.current();
        FailoverCall call = FailoverCall.on(startedFrom, CallKind.READ);
        attempt.consume(call); // An attempt keeps it until it ends, so it has to be made.
        attempt.consume(call.endpoint());
        attempt.consume(rings.report(startedFrom, call.changeAfterResponse()));
    }
}
