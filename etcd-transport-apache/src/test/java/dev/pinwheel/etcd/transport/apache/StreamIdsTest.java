package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hc.core5.reactor.IOSession;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** Tests running out of stream IDs. A connection has 2^30 of them, which last 12 days at 1,000 calls per second. */
class StreamIdsTest {
    private static final int IDS_LEFT = 3;

    @Test
    void lastStreamIds_retireConnection_andItsStreamsGoOn() throws Exception {
        CompletableFuture<IOSession> firstSession = new CompletableFuture<>();
        ApacheTransportFactory factory = new ApacheTransportFactory()
                .customize(builder -> builder.setIoSessionDecorator(session -> {
                    firstSession.complete(session);
                    return new StrictSession(session, true);
                }));
        try (Fixture fixture = ApacheFixtures.fixture(factory)) {
            RawServer server = fixture.plain(Http2Peer.speaking(StreamIdsTest::answerAllButWatch));
            Transport transport = fixture.transport(
                    options -> options.http2(Http2.PRIOR_KNOWLEDGE).maxConnectionsPerEndpoint(1));
            RecordingListener watch = fixture.execute(transport, get(server.uri("/watch")));
            watch.awaitHead();
            lastStreamId(firstSession.join()).set(Integer.MAX_VALUE - 2 * IDS_LEFT);

            for (int i = 0; i < 2 * IDS_LEFT; i++) {
                fixture.execute(transport, get(server.uri("/"))).awaitBody("");
            }

            assertThat(watch.isEnded()).isFalse();
            assertThat(server.accepted().availablePermits()).as("connections").isEqualTo(2);
        }
    }

    private static void answerAllButWatch(Http2Peer peer) throws IOException {
        while (true) {
            int stream = peer.awaitRequest();
            peer.head(stream, peer.path(stream).equals("/watch") ? 0 : Http2Peer.END_STREAM);
        }
    }

    private static AtomicInteger lastStreamId(IOSession session) throws Exception {
        return (AtomicInteger) read(read(read(session.getHandler(), "streamMultiplexer"), "streams"), "lastLocalId");
    }

    private static List<Field> fields(Object owner, String name) {
        return ReflectionSupport.findFields(
                owner.getClass(), field -> field.getName().equals(name), HierarchyTraversalMode.BOTTOM_UP);
    }

    private static Object read(Object owner, String name) throws Exception {
        return ReflectionSupport.tryToReadFieldValue(fields(owner, name).get(0), owner)
                .get();
    }
}
