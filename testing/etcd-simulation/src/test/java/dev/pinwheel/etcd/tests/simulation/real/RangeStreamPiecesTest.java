package dev.pinwheel.etcd.tests.simulation.real;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.transport.jdk.JdkTransportFactory;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the embedded cluster splits a RangeStream response into the same chunks as real etcd. */
@Tag("real-etcd")
@Tag("slow")
class RangeStreamPiecesTest {
    private static final Content ALL = request -> request.text(1, "key").text(2, "kez");
    private static final List<Content> REQUESTS = List.of(
            ALL,
            request -> ALL.writeTo(request.number(3, 30)), // The limit falls on a chunk boundary.
            request -> ALL.writeTo(request.number(3, 45)),
            request -> ALL.writeTo(request.number(4, 3)), // An earlier revision.
            request -> ALL.writeTo(request.flag(8, true)), // Keys only.
            request -> ALL.writeTo(request.flag(9, true)), // The count only.
            request -> ALL.writeTo(request.number(5, 2)), // Descending.
            request -> ALL.writeTo(request.number(10, 1)), // A filter.
            request -> request.text(1, "key").text(2, "key1030"));

    @Test
    void embeddedCluster_sendsThePiecesOfEtcd() {
        try (RealEtcd real = RealEtcd.startVersion("3.7", 1);
                EmbeddedEtcd embedded =
                        EmbeddedEtcd.builder().version("3.7").members(1).start()) {
            List<String> expected = responses(real.members().get(0).endpoint());

            assertThat(expected).hasSizeGreaterThan(30);
            assertThat(responses(embedded.endpoints().get(0))).isEqualTo(expected);
        }
    }

    /**
     * Writes test data and describes the chunks returned for each request. Later keys have larger values, which forces
     * fewer entries per chunk.
     */
    private static List<String> responses(URI endpoint) {
        try (EtcdClient etcd = EtcdClient.builder()
                        .transport(new JdkTransportFactory())
                        .responseTimeout(Duration.ofSeconds(30))
                        .deadline(Duration.ofMinutes(1))
                        .endpoints(endpoint.toString())
                        .build();
                Transport transport = new JdkTransportFactory()
                        .create(TransportConfig.builder()
                                .http2(Http2.PRIOR_KNOWLEDGE)
                                .build())) {
            etcd.kv()
                    .putAll(IntStream.range(0, 900)
                            .mapToObj(i -> Put.of("key" + (1000 + i), "v".repeat(i < 310 ? 3000 : 22_000)))
                            .toList());
            List<String> lines = new ArrayList<>();
            for (Content request : REQUESTS) {
                Rpc call = new Rpc(message -> lines.add(describe(message)));
                transport.execute(
                        HttpRequest.builder("POST", URI.create(endpoint + Rpc.SERVICES + "KV/RangeStream"))
                                .headers(Headers.of("Content-Type", "application/grpc", "TE", "trailers"))
                                .body(Rpc.frame(ProtoWriter.encode(request)))
                                .build(),
                        call);
                call.end.join();
                lines.add(call.status());
            }
            return lines;
        }
    }

    private static String describe(byte[] message) {
        ProtoMessage piece = new ProtoMessage(message).message(1);
        return "%d entries, revision %d, more %b, count %d"
                .formatted(piece.messages(2).size(), piece.message(1).number(3), piece.flag(3), piece.number(4));
    }
}
