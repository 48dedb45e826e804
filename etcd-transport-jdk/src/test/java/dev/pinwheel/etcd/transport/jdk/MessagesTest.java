package dev.pinwheel.etcd.transport.jdk;

import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.post;
import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.start;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.support.StreamEndedException;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawScript;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that failure messages explain the cause. Users see the message of any {@link StreamEndedException}. */
class MessagesTest {

    private static TransportException failure(Script script) throws Exception {
        try (RawServer server = RawServer.plain(script);
                Transport transport = JdkFixtures.transport()) {
            return start(transport, post(server)).awaitFailure();
        }
    }

    @Test
    void responseInHttp1_namesBothVersionsAndBothRemedies() throws Exception {
        RawScript proxy = connection -> {
            connection.write("HTTP/1.1 400 Bad Request\r\n\r\n");
            connection.stall();
        };
        assertThat(failure(proxy))
                .hasMessageContainingAll(
                        "responded with HTTP/1, but the v3 API needs HTTP/2",
                        "client port",
                        "configure any proxy to forward HTTP/2");
    }

    @ParameterizedTest
    @CsvSource({"2, INTERNAL_ERROR", "7, REFUSED_STREAM", "13, HTTP_1_1_REQUIRED", "-1, error code 4294967295"})
    void reset_namesItsCode(int code, String name) throws Exception {
        assertThat(failure(Http2Peer.speaking(peer -> {
                    peer.reset(peer.awaitRequest(), code);
                    peer.stall();
                })))
                .cause()
                .hasMessage("the server reset the stream with " + name)
                .isInstanceOf(StreamEndedException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void goAway_givesItsReasonOnOneLine(int lastStream) throws Exception {
        byte[] reason = "too_many_pings\n".getBytes(US_ASCII);
        ByteBuffer payload = ByteBuffer.allocate(2 * Integer.BYTES + reason.length);
        payload.putInt(lastStream).putInt(11).put(reason);
        assertThat(failure(Http2Peer.speaking(peer -> {
                    peer.awaitRequest();
                    peer.send(new Frame(Frame.GOAWAY, 0, Frame.CONNECTION, payload.array()));
                })))
                .cause()
                .hasMessageEndingWith("GOAWAY (ENHANCE_YOUR_CALM): too_many_pings.")
                .isInstanceOf(StreamEndedException.class);
    }

    @Test
    void cancellationWhileWindowIsShut_saysThatThereIsAConnection() throws Exception {
        try (RawServer server =
                        RawServer.plain(Http2Peer.speaking(Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, 0), peer -> {
                            peer.head(peer.awaitRequest(), 0);
                            peer.stall();
                        }));
                Transport transport = JdkFixtures.transport()) {
            start(transport, post(server)).awaitHead();
            RecordingListener blocked = start(transport, post(server).body(new byte[1]));
            blocked.cancel();
            assertThat(blocked.awaitFailure())
                    .rootCause()
                    .hasMessageContaining("has not read the whole request")
                    .isInstanceOf(StreamEndedException.class);
        }
    }
}
