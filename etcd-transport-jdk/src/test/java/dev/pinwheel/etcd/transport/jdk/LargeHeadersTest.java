package dev.pinwheel.etcd.transport.jdk;

import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.post;
import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.start;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.embedded.wire.http2.HpackEncoder;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the client accepts headers up to exactly the MAX_HEADER_LIST_SIZE that it advertises. */
class LargeHeadersTest {
    /** The header list's size without the large value. HTTP/2 counts names and values, plus 32 bytes per field. */
    private static final int OVERHEAD = ":status200a".length() + 2 * 32;

    private static RawServer exceedingLimitBy(int bytes) {
        return RawServer.plain(Http2Peer.speaking(peer -> {
            long limit = requireNonNull(peer.await(Frame.SETTINGS).settings().get(Frame.MAX_HEADER_LIST_SIZE));
            int stream = peer.awaitRequest();
            String value = "x".repeat((int) limit - OVERHEAD + bytes);
            byte[] block = HpackEncoder.encode(List.of(new Header(":status", "200"), new Header("a", value)));
            for (int from = 0; from < block.length; from += Frame.MAX_PAYLOAD) {
                int to = Math.min(block.length, from + Frame.MAX_PAYLOAD);
                peer.send(new Frame(
                        from == 0 ? Frame.HEADERS : Frame.CONTINUATION,
                        to == block.length ? Frame.END_HEADERS : 0,
                        stream,
                        Arrays.copyOfRange(block, from, to)));
            }
            peer.stall();
        }));
    }

    @Test
    void headersOfAnnouncedSize_areAccepted() throws Exception {
        try (RawServer server = exceedingLimitBy(0);
                Transport transport = JdkFixtures.transport()) {
            assertThat(start(transport, post(server)).awaitHead().status()).isEqualTo(200);
        }
    }

    @Test
    void oneMoreByte_endsTheConnection() throws Exception {
        try (RawServer server = exceedingLimitBy(1);
                Transport transport = JdkFixtures.transport()) {
            assertThat(start(transport, post(server)).awaitFailure(Kind.PROTOCOL))
                    .hasMessageContaining("headers exceed 262144 bytes");
        }
    }
}
