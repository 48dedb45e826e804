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

/** Parses the response to a read of one file, or of a directory with many. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class DecodingBenchmark {
    /** The number of files in the directory; 0 for one file without a directory. */
    @Param({"0", "1000", "10000"})
    public int files;

    private ReadDecoder decoder = new ReadDecoder("/");
    private Response response = SampleResponses.of(SampleResponses.file());

    /** Makes the response. */
    @Setup
    public void prepare() {
        decoder = new ReadDecoder(files == 0 ? "/registry/service-0" : "/registry");
        response = SampleResponses.of(files == 0 ? SampleResponses.file() : SampleResponses.directory(files));
    }

    /** Parses with the client's code, which checks the response. */
    @Benchmark
    public KeysResponse pinwheel() throws UnreadableResponseException {
        return decoder.decode(response);
    }

    /** Parses with the code of the bare stacks, which trusts the server. */
    @Benchmark
    public KeysResponse raw() throws IOException {
        return RawResponses.read(
                response.endpoint(), 200, name -> response.headers().first(name).orElse(null), response.body());
    }
}
