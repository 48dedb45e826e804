package dev.pinwheel.etcd.transport.jetty;

import static dev.pinwheel.etcd.tck.fixture.Requests.put;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * After GOAWAY, Jetty closes a connection as soon as it has parsed the last response. Responses that the listeners have
 * not consumed yet must still be delivered (T8.7).
 */
class LastResponsesTest {
    private static final int CALLS = 50;

    private final Fixture fixture = JettyFixtures.fixture();

    @AfterEach
    void close() {
        fixture.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void responsesParsedBeforeTheClose_areDelivered(boolean isSecure) throws Exception {
        Script leaving = Http2Peer.speaking(peer -> {
            int last = 0;
            for (int i = 0; i < CALLS; i++) {
                last = peer.awaitRequest();
            }
            peer.goAway(last);
            for (int stream = 1; stream <= last; stream += 2) {
                peer.head(stream, 0);
                peer.data(stream, 0, "a");
                peer.data(stream, 0, "b");
                peer.trailers(stream, "grpc-status", "0");
            }
            peer.stall();
        });
        RawServer server = isSecure
                ? fixture.tls(fixture.certificates().server().agreeingTo("h2"), leaving)
                : fixture.plain(leaving);
        Transport transport = fixture.transport(options ->
                options.http2(Http2.PRIOR_KNOWLEDGE).tls(fixture.certificates().client()));
        RecordingListener slow = fixture.execute(transport, put(server.uri("/"), "x"), fixture.withoutDemand());
        List<RecordingListener> calls = new ArrayList<>();
        while (calls.size() < CALLS - 1) {
            calls.add(fixture.execute(transport, put(server.uri("/"), "x")));
        }
        for (RecordingListener call : calls) {
            call.awaitBody("ab");
        }
        fixture.timeouts().await(server.ended(), "the client closes the connection");
        slow.request(Long.MAX_VALUE);
        slow.awaitBody("ab");
    }
}
