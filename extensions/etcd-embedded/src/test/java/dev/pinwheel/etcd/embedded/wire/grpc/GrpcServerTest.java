package dev.pinwheel.etcd.embedded.wire.grpc;

import static dev.pinwheel.etcd.embedded.Waits.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.Waits;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.http2.ErrorCode;
import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.embedded.wire.http2.FrameClient;
import java.io.ByteArrayOutputStream;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests plaintext gRPC calls at the HTTP/2 frame level. */
class GrpcServerTest {
    private static final String HEAD = ":status=200 content-type=application/grpc";
    private static final String SUCCESS = "grpc-status=0 grpc-message= end";

    private final GrpcTestServer server = new GrpcTestServer();

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void unaryCall_getsHeadMessageAndTrailers() throws Exception {
        try (FrameClient client = FrameClient.greeted(server.start(EtcdVersion.V3_6))) {
            client.send(FrameClient.call(1, "/test/Echo"), message(1, "hello"));
            assertThat(client.answer()).isEqualTo(HEAD);
            assertThat(client.answer()).isEqualTo("data 10");
            assertThat(client.answer()).isEqualTo(SUCCESS);

            client.send(FrameClient.call(3, "/test/Echo"), message(3, ""));
            assertThat(client.answer()).isEqualTo(HEAD);
            assertThat(client.answer()).isEqualTo("data 5");
            assertThat(client.answer()).isEqualTo(SUCCESS);
        }
    }

    @Test
    void error_isSentWithEscapesInOneFrame() throws Exception {
        try (FrameClient client = FrameClient.greeted(server.start(EtcdVersion.V3_6))) {
            client.send(FrameClient.call(1, "/test/Nothing"), message(1, ""));
            assertThat(client.answer()).isEqualTo(HEAD + " grpc-status=12 grpc-message=100%25 unknown: caf%C3%A9 end");
        }
    }

    @Test
    void messageInManyFrames_isJoined() throws Exception {
        byte[] frame = message(1, "hello").payload();
        try (FrameClient client = FrameClient.greeted(server.start(EtcdVersion.V3_6))) {
            client.send(FrameClient.call(1, "/test/Echo"));
            for (int i = 0; i < frame.length; i++) {
                int flags = i == frame.length - 1 ? Frame.END_STREAM : 0;
                client.send(new Frame(Frame.DATA, flags, 1, new byte[] {frame[i]}));
            }
            assertThat(client.answer()).isEqualTo(HEAD);
            assertThat(client.answer()).isEqualTo("data 10");
        }
    }

    @Test
    void stream_carriesMessagesBothWays_untilHalfClosed() throws Exception {
        try (FrameClient client = FrameClient.greeted(server.start(EtcdVersion.V3_6))) {
            client.send(FrameClient.call(1, "/test/Stream"), FrameClient.message(1, 0, new byte[1]));
            assertThat(client.answer()).isEqualTo(HEAD);
            assertThat(client.answer()).isEqualTo("data 6");
            client.send(FrameClient.message(1, 0, new byte[2]));
            assertThat(client.answer()).isEqualTo("data 7");
            client.send(new Frame(Frame.DATA, Frame.END_STREAM, 1, new byte[0]));
            assertThat(client.answer()).isEqualTo(SUCCESS);
        }
    }

    @Test
    void messageAboveLimit_endsCallBeforeItIsComplete() throws Exception {
        try (FrameClient client = FrameClient.greeted(server.start(EtcdVersion.V3_6))) {
            client.send(
                    FrameClient.call(1, "/test/Echo"),
                    new Frame(Frame.DATA, 0, 1, new byte[] {0, 0, 0x20, 0, 1, 9, 9}));
            assertThat(client.answer())
                    .isEqualTo(HEAD + " grpc-status=8 grpc-message=grpc: received message larger than max"
                            + " (2097153 vs. 2097152) end");
            assertThat(client.answer()).isEqualTo("reset 0");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0700000000, 'grpc: received unexpected payload format 7'",
        "0100000000, 'grpc: compressed flag set with identity or empty encoding'",
        "0000000009, 'unexpected EOF'"
    })
    void malformedMessage_endsOnlyItsCall(String hex, String message) throws Exception {
        try (FrameClient client = FrameClient.greeted(server.start(EtcdVersion.V3_6))) {
            byte[] payload = java.util.HexFormat.of().parseHex(hex);
            client.send(FrameClient.call(1, "/test/Echo"), new Frame(Frame.DATA, Frame.END_STREAM, 1, payload));
            assertThat(client.answer()).isEqualTo(HEAD + " grpc-status=13 grpc-message=" + message + " end");
            await().until(() -> server.cancelled() == 1);

            client.send(FrameClient.call(3, "/test/Echo"), message(3, "next"));
            assertThat(client.answer()).isEqualTo(HEAD);
        }
    }

    @Test
    void compressedCall_getsCompressedResponse_butNotFrom34() throws Exception {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            out.write("hello".getBytes(UTF_8));
        }
        Frame message = FrameClient.message(1, Frame.END_STREAM, compressed.toByteArray());
        message.payload()[0] = 1;
        Frame call = FrameClient.call(1, "/test/Echo", "grpc-encoding=gzip");
        try (FrameClient client = FrameClient.greeted(server.start(EtcdVersion.V3_5))) {
            client.send(call, message);
            assertThat(client.answer()).isEqualTo(HEAD + " grpc-encoding=gzip");
            Frame response = client.awaitType(Frame.DATA);
            assertThat(response.payload()[0]).isEqualTo((byte) 1);
            byte[] body = java.util.Arrays.copyOfRange(response.payload(), 5, response.payload().length);
            assertThat(Gzip.decompress(body, 99)).isEqualTo("hello".getBytes(UTF_8));
        }
        try (FrameClient client = FrameClient.greeted(server.start(EtcdVersion.V3_4))) {
            client.send(call, message);
            assertThat(client.answer()).contains("grpc-status=12", "Decompressor is not installed");
        }
    }

    @Test
    void expiredCall_endsAsInEachRelease_andCancelsHandler() throws Exception {
        Frame call = FrameClient.call(1, "/test/Wait", "grpc-timeout=20m");
        try (FrameClient client = FrameClient.greeted(server.start(EtcdVersion.V3_5))) {
            client.send(call, message(1, ""));
            assertThat(client.answer()).isEqualTo("reset " + ErrorCode.CANCEL);
        }
        try (FrameClient client = FrameClient.greeted(server.start(EtcdVersion.V3_4))) {
            client.send(call, message(1, ""));
            assertThat(client.answer()).contains("grpc-status=2 grpc-message=context deadline exceeded");
        }
        await().until(() -> server.cancelled() == 2);
    }

    @Test
    void longestTimeout_doesNotEndTheCall() throws Exception {
        try (FrameClient client = FrameClient.greeted(server.start(EtcdVersion.V3_6))) {
            client.send(FrameClient.call(1, "/test/Echo", "grpc-timeout=99999999H"), message(1, "hello"));
            assertThat(client.answer()).isEqualTo(HEAD);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "GET, application/grpc, 1S, 405, 'invalid gRPC request method \"GET\"'",
        "POST, text/html, 1S, 415, 'invalid gRPC request content-type \"text/html\"'",
        "POST, application/grpc, 1x, 400, 'malformed grpc-timeout: \"1x\"'",
    })
    void requestThatIsNoCall_isRefused(String method, String type, String timeout, int status, String message)
            throws Exception {
        Frame request = FrameClient.request(
                1, Frame.END_STREAM, method, "/version", "content-type=" + type, "grpc-timeout=" + timeout);
        try (FrameClient client = FrameClient.greeted(server.start(EtcdVersion.V3_6))) {
            client.send(request);
            assertThat(client.answer()).startsWith(":status=" + status).contains("grpc-message=" + message);
        }
        try (FrameClient client = FrameClient.greeted(server.start(EtcdVersion.V3_4))) {
            client.send(request);
            assertThat(client.answer()).isEqualTo("reset " + ErrorCode.PROTOCOL_ERROR);
        }
    }

    @Test
    void slowClient_congestsCall_untilItReads() throws Exception {
        try (FrameClient client = FrameClient.greeted(server.start(EtcdVersion.V3_6))) {
            client.send(FrameClient.call(1, "/test/Flood"), message(1, ""));
            CountDownLatch congested = server.congested();
            assertThat(congested.await(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            client.send(
                    Frame.ofNumbers(Frame.WINDOW_UPDATE, Frame.CONNECTION, 1 << 30),
                    Frame.ofNumbers(Frame.WINDOW_UPDATE, 1, 1 << 30));
            int received = 0;
            String answer = client.answer();
            for (answer = client.answer(); answer.startsWith("data"); answer = client.answer()) {
                received += Integer.parseInt(answer.substring(5));
            }
            assertThat(answer).isEqualTo(SUCCESS);
            assertThat(received).isEqualTo(GrpcTestServer.FLOOD_MESSAGES * (GrpcTestServer.FLOOD_BYTES + 5));
        }
    }

    @Test
    void faults_resetOrStallOneCall() throws Exception {
        try (FrameClient client = FrameClient.greeted(server.start(EtcdVersion.V3_6))) {
            client.send(FrameClient.call(1, "/test/Reset"), message(1, ""));
            assertThat(client.answer()).isEqualTo("reset 2");
            client.send(FrameClient.call(3, "/test/Stall", "grpc-timeout=20m"), message(3, ""));
            assertThat(client.isSilentFor(100)).isTrue();
            client.send(FrameClient.call(5, "/test/Echo"), message(5, ""));
            assertThat(client.answer()).isEqualTo(HEAD);
        }
    }

    private static Frame message(int stream, String text) {
        return FrameClient.message(stream, Frame.END_STREAM, text.getBytes(UTF_8));
    }
}
