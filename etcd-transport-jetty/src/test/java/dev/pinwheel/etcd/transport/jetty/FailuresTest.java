package dev.pinwheel.etcd.transport.jetty;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.answeringAndStalling;
import static dev.pinwheel.etcd.tck.server.Scripts.silent;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.eclipse.jetty.client.HttpProxy;
import org.eclipse.jetty.client.RetryableRequestException;
import org.eclipse.jetty.http.HttpException;
import org.junit.jupiter.api.Test;

/** Tests how Jetty's exceptions are classified (T5). */
class FailuresTest {
    private static final Failures FAILURES = new Failures(URI.create("http://h:1"));

    @Test
    void uriWithoutHost_failsWithOther_notSent() throws Exception {
        // T6.4
        try (Transport transport = JettyFixtures.transport()) {
            TransportException failure = JettyFixtures.execute(transport, get(URI.create("http:///path")))
                    .awaitFailure();
            assertThat(failure.kind()).isEqualTo(Kind.OTHER);
            assertThat(failure.requestNotSent()).isTrue();
        }
    }

    @Test
    void headerWithoutColon_failsWithProtocol() throws Exception {
        // T5.2
        try (RawServer server = RawServer.plain(answeringAndStalling("HTTP/1.1 200 OK\r\nno colon here\r\n\r\n"));
                Transport transport = JettyFixtures.transport()) {
            assertThat(JettyFixtures.execute(transport, get(server.uri("/")))
                            .awaitFailure()
                            .kind())
                    .isEqualTo(Kind.PROTOCOL);
        }
    }

    @Test
    void malformedResponseToConnect_isNotReportedAsAStatus() throws Exception {
        try (RawServer server = RawServer.plain(silent());
                RawServer proxy = RawServer.plain(answeringAndStalling("not HTTP\r\n\r\n"))) {
            HttpProxy address =
                    new HttpProxy(proxy.uri("").getHost(), proxy.uri("").getPort());
            JettyTransportFactory factory = new JettyTransportFactory()
                    .customize(client -> client.getProxyConfiguration().addProxy(address));
            try (Transport transport = factory.create(TransportConfig.builder().build())) {
                TransportException failure = JettyFixtures.execute(
                                transport, get(URI.create("https://" + server.authority() + "/")))
                        .awaitFailure();

                assertThat(proxy.requests()).hasSize(1);
                assertThat(failure.requestNotSent()).isTrue();
                assertThat(failure).hasMessageNotContaining("rejected CONNECT");
            }
        }
    }

    @Test
    void failure_isClassifiedByTypeAndPhase() {
        // T5.2
        assertKind(new SocketTimeoutException(), false, Kind.CONNECT_TIMEOUT, true);
        assertKind(new SSLException("x"), false, Kind.TLS, true);
        assertKind(new RejectedExecutionException(), false, Kind.CAPACITY, true);
        assertKind(new TimeoutException(), false, Kind.CONNECT_TIMEOUT, true);
        assertKind(new IllegalStateException(), false, Kind.OTHER, true);
        assertKind(new SSLHandshakeException("x"), true, Kind.TLS, false);
        assertKind(new SSLException("x"), true, Kind.CONNECTION_LOST, false);
        assertKind(new EOFException(), true, Kind.CONNECTION_LOST, false);
        assertKind(new ClosedChannelException(), true, Kind.CONNECTION_LOST, false);
        assertKind(new SocketTimeoutException(), true, Kind.CONNECTION_LOST, false);
        assertKind(new HttpException.RuntimeException(400), true, Kind.PROTOCOL, false);
        assertKind(new AssertionError(), true, Kind.PROTOCOL, false);
        assertKind(new IllegalStateException(), true, Kind.OTHER, false);
    }

    /** Jetty's parser reports truncated headers as malformed, but the real cause is a lost connection. */
    @Test
    void malformedAtConnectionEnd_isConnectionLost() {
        // T5.7
        TransportException failure =
                FAILURES.classify(new HttpException.RuntimeException(400, "Early EOF"), true, true);
        assertThat(failure.kind()).isEqualTo(Kind.CONNECTION_LOST);
    }

    /** The cause's message is checked too, because the client shows it to users. */
    @Test // E10
    void dumpOfJettysObjects_isNotShown() {
        String dump = "oejct.HttpDestination[http://h:1]@5a8d57d2,state=STARTED".repeat(20);
        for (Throwable cause : List.of(new EOFException(dump), new IllegalStateException(dump))) {
            TransportException failure = FAILURES.classify(cause, true, false);
            assertThat(failure.getMessage()).doesNotContain("oejct").hasSizeLessThan(150);
            assertThat(failure).cause().message().doesNotContain("oejct").hasSizeLessThan(50);
            assertThat(failure).hasRootCause(cause);
        }
    }

    @Test
    void refusal_provesSomethingOnlyIfUnsent() {
        // T5.2
        for (Throwable sent :
                new Throwable[] {new RetryableRequestException("x"), new IOException("refused_stream_error")}) {
            assertThat(Failures.isRefusal(sent)).isTrue();
            assertThat(FAILURES.refused(sent, true).provesUnprocessed()).isFalse();
            assertThat(FAILURES.refused(sent, false).provesUnprocessed()).isTrue();
        }
        assertThat(FAILURES.refused(new IllegalStateException("session closed"), true)
                        .provesUnprocessed())
                .isTrue();
    }

    private static void assertKind(Throwable cause, boolean begun, Kind kind, boolean notSent) {
        TransportException failure = FAILURES.classify(cause, begun, false);
        assertThat(failure.kind()).as("%s, begun: %s", cause, begun).isEqualTo(kind);
        assertThat(failure.requestNotSent()).isEqualTo(notSent);
        assertThat(failure).hasCause(cause).hasMessageContaining("http://h:1");
    }
}
