package dev.pinwheel.etcd.benchmarks.micro;

import dev.pinwheel.etcd.benchmarks.client.RawResponses;
import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.internal.protocol.UnreadableResponseException;
import dev.pinwheel.etcd.internal.v2.keys.ReadDecoder;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Measures the time to parse a v2 read response, for a single key or a large directory. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class DecodingBenchmark {
    /** The number of keys in the directory, or 0 to read a single key instead. */
    @Param({"0", "1000", "10000"})
    public int files;

    private ReadDecoder decoder = new ReadDecoder("/");
    private Response response = SampleResponses.of(SampleResponses.file());

    /** Builds the response to decode. */
    @Setup
    public void prepare() {
        decoder = new ReadDecoder(files == 0 ? "/registry/service-0" : "/registry");
        response = SampleResponses.of(files == 0 ? SampleResponses.file() : SampleResponses.directory(files));
    }

    /** Uses Pinwheel's parser, which validates the response. */
    @Benchmark
    public KeysResponse pinwheel() throws UnreadableResponseException {
        return decoder.decode(response);
    }

    /** Uses the baseline parser, which skips most validation. */
    @Benchmark
    public KeysResponse raw() throws IOException {
        return RawResponses.read(
                response.endpoint(), 200, name -> response.headers().first(name).orElse(null), response.body());
    }
}
