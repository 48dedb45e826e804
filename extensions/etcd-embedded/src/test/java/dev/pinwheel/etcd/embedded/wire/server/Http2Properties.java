package dev.pinwheel.etcd.embedded.wire.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcTestServer;
import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.embedded.wire.http2.FrameClient;
import dev.pinwheel.etcd.testing.Sampled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;

/** Sends random frames, and checks that the server throws no uncaught exception and still serves the next client. */
@Tag(Sampled.TAG)
class Http2Properties {
    private static final Queue<Throwable> FAILURES = new ConcurrentLinkedQueue<>();
    private static final GrpcTestServer SERVERS = new GrpcTestServer();

    private static InetSocketAddress server = new InetSocketAddress(0);

    @BeforeContainer
    static void start() throws IOException {
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> FAILURES.add(failure));
        server = SERVERS.start(EtcdVersion.V3_6);
    }

    @AfterContainer
    static void stop() {
        SERVERS.close();
        Thread.setDefaultUncaughtExceptionHandler(null);
    }

    @Property(tries = 500, edgeCases = EdgeCasesMode.NONE)
    void randomFrames_endAtMostTheirConnection(
            @ForAll("frames") List<Frame> frames, @ForAll("cut") int cut, @ForAll boolean greets) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        frames.forEach(frame -> bytes.writeBytes(frame.encoded()));
        try (FrameClient client = new FrameClient(server)) {
            if (greets) {
                client.greet();
            }
            client.sendBytes(Arrays.copyOf(bytes.toByteArray(), Math.max(0, bytes.size() - cut)));
        } catch (IOException refused) {
            // The server may close the connection before all frames are sent.
        }
        try (FrameClient next = FrameClient.greeted(server)) {
            next.send(FrameClient.call(1, "/test/Echo"), FrameClient.message(1, Frame.END_STREAM, new byte[1]));
            assertThat(next.answer()).startsWith(":status=200");
            assertThat(next.answer()).isEqualTo("data 6");
        }
        assertThat(FAILURES).isEmpty();
    }

    @Provide
    Arbitrary<Integer> cut() {
        return Arbitraries.frequencyOf(
                net.jqwik.api.Tuple.of(3, Arbitraries.just(0)),
                net.jqwik.api.Tuple.of(1, Arbitraries.integers().between(1, 30)));
    }

    @Provide
    Arbitrary<List<Frame>> frames() {
        Arbitrary<Integer> streams = Arbitraries.of(0, 1, 1, 1, 3, 3, 5, 7, 2, Integer.MAX_VALUE);
        Arbitrary<Integer> flags = Arbitraries.of(0, 0, 1, 4, 5, 8, 0x20, 0xff);
        Arbitrary<byte[]> payload = Arbitraries.bytes().array(byte[].class).ofMaxSize(40);
        Arbitrary<Frame> random = Combinators.combine(Arbitraries.integers().between(0, 10), flags, streams, payload)
                .as(Frame::new);
        Arbitrary<Frame> calls = Combinators.combine(
                        streams, Arbitraries.of("/test/Echo", "/test/Stream", "/test/Flood", "/test/Stall", "/x", ""))
                .as((stream, path) -> FrameClient.call(stream, path));
        Arbitrary<Frame> messages = Combinators.combine(streams, flags, payload).as(FrameClient::message);
        Arbitrary<Frame> numbers = Combinators.combine(
                        Arbitraries.of(Frame.WINDOW_UPDATE, Frame.RST_STREAM), streams, Arbitraries.integers())
                .as((type, stream, number) -> Frame.ofNumbers(type, stream, number));
        Arbitrary<Frame> settings = Combinators.combine(
                        Arbitraries.integers().between(0, 7),
                        Arbitraries.longs().between(0, 0xffff_ffffL))
                .as(Frame::ofSetting);
        return Arbitraries.frequencyOf(
                        net.jqwik.api.Tuple.of(1, random),
                        net.jqwik.api.Tuple.of(6, calls),
                        net.jqwik.api.Tuple.of(6, messages),
                        net.jqwik.api.Tuple.of(2, numbers),
                        net.jqwik.api.Tuple.of(1, settings))
                .list()
                .ofMaxSize(30);
    }
}
