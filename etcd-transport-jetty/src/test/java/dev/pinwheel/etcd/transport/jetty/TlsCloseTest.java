package dev.pinwheel.etcd.transport.jetty;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.RawServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a server that sends close_notify and resets the connection right after its response. The client then fails to
 * send its own close_notify, which must not affect the response (T3.11). This is a race, so the tests repeat it.
 */
class TlsCloseTest {
    private static final int ROUNDS = 20;

    @Test
    @Tag("slow")
    void resetAfterWholeResponse_isComplete() throws Exception {
        try (Fixture fixture = JettyFixtures.fixture()) {
            Transport transport = fixture.transport(
                    options -> options.tls(fixture.certificates().client()));
            for (int i = 0; i < ROUNDS; i++) {
                assertThat(response(ok("x"), transport, fixture).awaitBody()).isEqualTo("x");
            }
        }
    }

    @Test
    void resetWithinResponse_isConnectionLost() throws Exception {
        try (Fixture fixture = JettyFixtures.fixture()) {
            Transport transport = fixture.transport(
                    options -> options.tls(fixture.certificates().client()));
            String cut = ok("xy").substring(0, ok("xy").length() - 1);
            for (int i = 0; i < ROUNDS / 10; i++) {
                assertThat(response(cut, transport, fixture).awaitFailure().kind())
                        .isEqualTo(Kind.CONNECTION_LOST);
            }
        }
    }

    /** Starts a new server for each request, to force a new connection. */
    private static RecordingListener response(String response, Transport transport, Fixture fixture) {
        RawServer server = fixture.tls(fixture.certificates().server(), connection -> {
            connection.readRequest();
            connection.reset();
            connection.write(response);
        });
        return JettyFixtures.execute(transport, get(server.uri("/")));
    }
}
