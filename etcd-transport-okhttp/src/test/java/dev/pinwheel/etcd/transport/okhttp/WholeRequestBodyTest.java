package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.net.Socket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WholeRequestBodyTest {

    /** On its own, OkHttp would hang here: it waits for a WINDOW_UPDATE without flushing the data it has written. */
    @ParameterizedTest
    @ValueSource(ints = {1_001, 50_000})
    void bodyBeyondASmallWindow_arrives(int length) throws Exception {
        // T6.7
        try (Fixture fixture = OkHttpFixtures.fixture()) {
            Frame smallWindow = Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, 1_000);
            RawServer server = fixture.plain(Http2Peer.speaking(smallWindow, peer -> {
                peer.emptyResponse(peer.awaitRequest());
                int stream = peer.awaitRequest();
                int received = peer.awaitBody(stream).length;
                peer.head(stream, 0);
                peer.data(stream, Http2Peer.END_STREAM, received + " bytes");
                peer.stall();
            }));
            Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
            fixture.execute(transport, get(server.uri("/"))).awaitBody("");

            fixture.execute(transport, put(server.uri("/"), "x".repeat(length))).awaitBody(length + " bytes");
        }
    }

    /** Without TCP_NODELAY, the last byte of a request body would wait for the server's delayed ACK. */
    @Test
    void socketOfACustomizer_sendsWithoutDelay() throws Exception {
        try (Socket socket = new Socket();
                Fixture fixture =
                        OkHttpFixtures.fixture(builder -> builder.socketFactory(new SuppliedSockets(() -> socket)))) {
            RawServer server =
                    fixture.plain(Http2Peer.speaking(Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, 65_535), peer -> {
                        peer.emptyResponse(peer.awaitRequest());
                        peer.stall();
                    }));
            Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));

            fixture.execute(transport, get(server.uri("/"))).awaitBody("");

            assertThat(socket.getTcpNoDelay()).isTrue();
        }
    }
}
