package dev.pinwheel.etcd.embedded.wire.server;

import static dev.pinwheel.etcd.embedded.Waits.await;
import static dev.pinwheel.etcd.embedded.wire.http2.Frame.ACK;
import static dev.pinwheel.etcd.embedded.wire.http2.Frame.CONNECTION;
import static dev.pinwheel.etcd.embedded.wire.http2.Frame.END_STREAM;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcTestServer;
import dev.pinwheel.etcd.embedded.wire.http2.ErrorCode;
import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.embedded.wire.http2.FrameClient;
import dev.pinwheel.etcd.embedded.wire.http2.Preface;
import dev.pinwheel.etcd.embedded.wire.http2.SendWindow;
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests plaintext HTTP/2 at the frame level. */
class Http2ServerTest {
    private static final Frame PING = new Frame(Frame.PING, 0, CONNECTION, new byte[8]);
    private static final long MAX_UNSIGNED = 0xffff_ffffL;

    private final GrpcTestServer servers = new GrpcTestServer();

    @AfterEach
    void stopAll() {
        servers.close();
    }

    private InetSocketAddress start() throws Exception {
        return servers.start(EtcdVersion.V3_6);
    }

    @ParameterizedTest
    @EnumSource
    void settings_areThoseOfTheRelease(EtcdVersion release) throws Exception {
        try (FrameClient client = new FrameClient(servers.start(release))) {
            client.greet();
            Map<Integer, Long> settings = client.next().settings();
            assertThat(settings)
                    .isEqualTo(
                            release == EtcdVersion.V3_4
                                    ? Map.of(Frame.MAX_FRAME_SIZE, 16_384L, Frame.MAX_CONCURRENT_STREAMS, MAX_UNSIGNED)
                                    : Map.of(Frame.MAX_FRAME_SIZE, 16_384L));
            assertThat(client.next().hasFlag(ACK)).isTrue();
        }
    }

    @Test
    void bothVersions_areServedOnOnePort() throws Exception {
        InetSocketAddress server = start();
        try (RawClient http1 = new RawClient(new java.net.Socket(server.getAddress(), server.getPort()));
                FrameClient http2 = new FrameClient(server)) {
            for (byte next : Preface.bytes()) {
                http2.sendBytes(new byte[] {next});
            }
            http2.send(new Frame(Frame.SETTINGS, 0, CONNECTION, new byte[0]));
            assertThat(http2.next().type()).isEqualTo(Frame.SETTINGS);
            http1.send("P");
            http1.send("UT /x HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\ny");
            assertThat(http1.answer()).isEqualTo("200 OK|PUT /x y");
            http1.get("/z");
            assertThat(http1.answer()).isEqualTo("200 OK|GET /z ");
        }
    }

    @Test
    void malformedFrame_endsItsConnection_notTheServer() throws Exception {
        InetSocketAddress server = start();
        try (FrameClient client = FrameClient.greeted(server);
                FrameClient other = FrameClient.greeted(server)) {
            client.send(new Frame(Frame.DATA, 0, 99, new byte[0]));
            assertThat(client.answer()).isEqualTo("goaway " + ErrorCode.PROTOCOL_ERROR);
            assertThat(client.isClosed()).isTrue();
            echo(other, 1);
        }
    }

    @Test
    void fourthFastPing_endsTheConnection() throws Exception {
        try (FrameClient client = FrameClient.greeted(start())) {
            client.send(PING, PING, PING, PING);
            for (int i = 0; i < 4; i++) {
                assertThat(client.awaitType(Frame.PING).hasFlag(ACK)).isTrue();
            }
            Frame last = client.awaitType(Frame.GOAWAY);
            assertThat(new String(
                            last.payload(), 8, last.payload().length - 8, java.nio.charset.StandardCharsets.US_ASCII))
                    .isEqualTo("too_many_pings");
            assertThat(client.isClosed()).isTrue();
        }
    }

    @Test
    void pings_areFreeWhileTheServerSendsData() throws Exception {
        try (FrameClient client = FrameClient.greeted(start())) {
            client.send(FrameClient.call(1, "/test/Stream"));
            for (int i = 0; i < 10; i++) {
                client.send(FrameClient.message(1, 0, new byte[1]));
                client.awaitType(Frame.DATA);
                client.send(PING);
                assertThat(client.awaitType(Frame.PING).hasFlag(ACK)).isTrue();
            }
        }
    }

    @Test
    void smallWindows_areRespected() throws Exception {
        try (FrameClient client = FrameClient.greeted(start(), Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, 10))) {
            client.send(FrameClient.call(1, "/test/Echo"));
            client.send(FrameClient.longMessage(1, new byte[100_000]));
            client.awaitType(Frame.HEADERS);
            assertThat(client.answer()).isEqualTo("data 10");
            client.send(Frame.ofNumbers(Frame.WINDOW_UPDATE, 1, 7));
            assertThat(client.answer()).isEqualTo("data 7");
            client.send(Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, 15));
            assertThat(client.answer()).isEqualTo("data 5");
            client.send(Frame.ofNumbers(Frame.WINDOW_UPDATE, 1, 1_000_000));
            int received = 22;
            while (received < 65_535) {
                received += client.awaitType(Frame.DATA).payload().length;
            }
            assertThat(received).as("the window of the connection").isEqualTo(65_535);
            callUnknownMethod(client, 3);
            client.send(Frame.ofNumbers(Frame.WINDOW_UPDATE, CONNECTION, 1_000_000));
            while (received < 100_005) {
                received += client.awaitType(Frame.DATA).payload().length;
            }
            assertThat(client.awaitType(Frame.HEADERS).hasFlag(END_STREAM)).isTrue();
        }
    }

    /** Calls an unknown method. The error response has no DATA frames, so flow control cannot block it. */
    private static void callUnknownMethod(FrameClient client, int stream) throws Exception {
        client.send(FrameClient.call(stream, "/test/Unknown"), FrameClient.message(stream, END_STREAM, new byte[0]));
        assertThat(client.awaitType(Frame.HEADERS).stream()).isEqualTo(stream);
    }

    private static void echo(FrameClient client, int stream) throws Exception {
        client.send(FrameClient.call(stream, "/test/Echo"), FrameClient.message(stream, END_STREAM, new byte[1]));
        client.awaitType(Frame.HEADERS);
        assertThat(client.answer()).isEqualTo("data 6");
        client.awaitType(Frame.HEADERS);
    }

    @Test
    void client_thatRespectsWindows_canSendAnyLength() throws Exception {
        SendWindow window = new SendWindow();
        try (FrameClient client = FrameClient.greeted(start())) {
            client.send(FrameClient.call(1, "/test/Echo"));
            for (Frame part : FrameClient.longMessage(1, new byte[1_000_000])) {
                while (window.available(1) < part.payload().length) {
                    window.received(client.awaitType(Frame.WINDOW_UPDATE));
                }
                client.send(part);
                window.sent(1, part.payload().length);
            }
            client.awaitType(Frame.HEADERS);
            assertThat(client.answer()).isEqualTo("data 16384");
        }
    }

    @Test
    void unreadResponses_makeLaterRequestsWait() throws Exception {
        HttpServer server =
                servers.start(EtcdVersion.V3_6, ServerConfig.named("h2").withMaxPendingBytes(1_000));
        Frame noWindow = Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, 0);
        try (FrameClient client = FrameClient.greeted(server.address(), noWindow)) {
            for (int stream = 1; stream < 20; stream += 2) {
                client.send(
                        FrameClient.call(stream, "/test/Echo"), FrameClient.message(stream, END_STREAM, new byte[500]));
                client.awaitType(Frame.HEADERS);
                if (stream == 3) {
                    break;
                }
            }
            client.send(FrameClient.call(5, "/test/Echo"), FrameClient.message(5, END_STREAM, new byte[500]));
            client.send(PING);
            client.awaitType(Frame.PING);
            assertThat(servers.messages()).isEqualTo(2);

            client.send(Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, 1_000));
            await().until(() -> servers.messages() == 3);
        }
    }

    @Test
    void tenThousandStreams_areServedAtOnce() throws Exception {
        int streams = 10_000;
        try (FrameClient client = FrameClient.greeted(start())) {
            Thread writer = new Thread(() -> {
                try {
                    for (int i = 0; i < streams; i++) {
                        int id = 2 * i + 1;
                        client.send(FrameClient.call(id, "/test/Stream"), FrameClient.message(id, 0, new byte[1]));
                    }
                    for (int i = 0; i < streams; i++) {
                        client.send(new Frame(Frame.DATA, END_STREAM, 2 * i + 1, new byte[0]));
                    }
                } catch (java.io.IOException failure) {
                    throw new java.io.UncheckedIOException(failure);
                }
            });
            writer.start();
            client.send(Frame.ofNumbers(Frame.WINDOW_UPDATE, CONNECTION, 1_000_000));
            int ended = 0;
            while (ended < streams) {
                ended += client.awaitType(Frame.HEADERS).hasFlag(END_STREAM) ? 1 : 0;
            }
            writer.join();
            assertThat(servers.messages()).isEqualTo(streams);
        }
    }

    @Test
    void shutDown_letsOpenStreamsFinish() throws Exception {
        HttpServer server = servers.start(EtcdVersion.V3_6, ServerConfig.named("h2"));
        try (FrameClient client = FrameClient.greeted(server.address());
                RawClient idle = new RawClient(server)) {
            idle.get("/");
            idle.answer();
            client.send(FrameClient.call(1, "/test/Stream"), FrameClient.message(1, 0, new byte[1]));
            client.awaitType(Frame.DATA);
            server.shutDown(Duration.ofMinutes(1));

            assertThat(idle.isClosed()).isTrue();
            assertThat(client.awaitType(Frame.GOAWAY).number()).isEqualTo(Integer.MAX_VALUE);
            client.send(new Frame(Frame.PING, ACK, CONNECTION, client.next().payload()));
            assertThat(client.awaitType(Frame.GOAWAY).number()).isEqualTo(1);
            client.send(FrameClient.call(3, "/test/Echo"), FrameClient.message(3, END_STREAM, new byte[1]));
            client.send(FrameClient.message(1, END_STREAM, new byte[1]));
            assertThat(client.answer()).isEqualTo("data 6");
            assertThat(client.awaitType(Frame.HEADERS).stream()).isEqualTo(1);
            assertThat(client.isClosed()).isTrue();
        }
    }

    @Test
    void shutDown_endsSlowStreamsAfterTheGrace() throws Exception {
        HttpServer server = servers.start(EtcdVersion.V3_6, ServerConfig.named("h2"));
        try (FrameClient client = FrameClient.greeted(server.address())) {
            client.send(FrameClient.call(1, "/test/Wait"), FrameClient.message(1, 0, new byte[1]));
            await().until(() -> servers.messages() == 1);
            server.shutDown(Duration.ofMillis(10));
            assertThat(client.isClosed()).isTrue();
            await().until(() -> servers.cancelled() == 1);
        }
    }

    @Test
    void resetFlood_leavesNothingBehind() throws Exception {
        int streams = 20_000;
        try (FrameClient client = FrameClient.greeted(start())) {
            ByteArrayOutputStream flood = new ByteArrayOutputStream();
            for (int i = 0; i < streams; i++) {
                flood.writeBytes(FrameClient.call(2 * i + 1, "/test/Wait").encoded());
                flood.writeBytes(Frame.ofNumbers(Frame.RST_STREAM, 2 * i + 1, ErrorCode.CANCEL)
                        .encoded());
            }
            client.sendBytes(flood.toByteArray());
            echo(client, 2 * streams + 1);
            assertThat(servers.cancelled()).isEqualTo(streams);
        }
    }

    /**
     * The server must stop reading from a client that never reads, or the queued responses would exhaust its memory.
     */
    @Test
    @Tag("slow")
    void floodWithoutReading_isNoLongerRead() throws Exception {
        InetSocketAddress server = start();
        try (SocketChannel flood = SocketChannel.open(server)) {
            flood.write(ByteBuffer.wrap(Preface.bytes()));
            flood.configureBlocking(false);
            byte[] settings = new Frame(Frame.SETTINGS, 0, CONNECTION, new byte[0]).encoded();
            ByteBuffer many = ByteBuffer.allocate(settings.length * 10_000);
            while (many.hasRemaining()) {
                many.put(settings);
            }
            long sent = 0;
            long lastProgress = System.nanoTime();
            // Write until the socket stalls for 500 ms. Ignore stalls in the first 4 MB, where they only mean that the
            // server is slow.
            while (sent < 4_000_000L || (System.nanoTime() - lastProgress < 500_000_000L && sent < 200_000_000L)) {
                int count = flood.write(many.hasRemaining() ? many : many.rewind());
                sent += count;
                if (count > 0) {
                    lastProgress = System.nanoTime();
                } else {
                    TimeUnit.MILLISECONDS.sleep(1);
                }
            }
            assertThat(sent).isBetween(4_000_000L, 100_000_000L);
            try (FrameClient client = FrameClient.greeted(server)) {
                echo(client, 1);
            }
        }
    }
}
