package dev.pinwheel.etcd.benchmarks.micro;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.pinwheel.etcd.internal.v3.wire.KvResponses;
import dev.pinwheel.etcd.internal.v3.wire.MalformedMessageException;
import dev.pinwheel.etcd.internal.v3.wire.Namespace;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Compares how fast Pinwheel and protobuf-java decode a v3 range response. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class RangeBenchmark {
    private static final long REVISION = 1_234_567;
    private static final String VALUE = "v".repeat(100);

    /** The number of entries in the range. */
    @Param({"1000"})
    public int keys;

    private final Get request = Get.range(KeyRange.prefix("registry/"));
    private final KvResponses responses = new KvResponses(Namespace.NONE);
    private byte[] message = {};

    /** Builds the response to decode. */
    @Setup
    public void prepare() {
        RangeResponse.Builder response = RangeResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder()
                        .setClusterId(0x1234_5678_9abc_def0L)
                        .setMemberId(0x0fed_cba9_8765_4321L)
                        .setRevision(REVISION)
                        .setRaftTerm(3))
                .setCount(keys);
        for (int i = 0; i < keys; i++) {
            response.addKvs(KeyValue.newBuilder()
                    .setKey(ByteString.copyFromUtf8("registry/service-" + i))
                    .setValue(ByteString.copyFromUtf8(VALUE))
                    .setCreateRevision(REVISION - keys + i)
                    .setModRevision(REVISION - keys + i)
                    .setVersion(1));
        }
        message = response.build().toByteArray();
    }

    /** Decodes the response into Pinwheel's API types. */
    @Benchmark
    public Get.Result pinwheel() throws MalformedMessageException {
        return responses.get(request, message);
    }

    /** Decodes the response into the classes generated for protobuf-java. */
    @Benchmark
    public RangeResponse protobufJava() throws InvalidProtocolBufferException {
        return RangeResponse.parseFrom(message);
    }
}
