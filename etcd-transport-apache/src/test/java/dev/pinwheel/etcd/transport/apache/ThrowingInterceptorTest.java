package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.apache.hc.client5.http.impl.async.HttpAsyncClientBuilder;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.ProtocolException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An interceptor that throws must fail only its own request, not others on the same HTTP/2 connection. */
class ThrowingInterceptorTest {
    @AutoClose
    private final Fixture fixture = ApacheFixtures.fixture(new ApacheTransportFactory());

    static List<Exception> exceptions() {
        return List.of(
                new IllegalStateException("no token"),
                new IOException("no token"),
                new HttpException("no token"),
                new ProtocolException("no token"));
    }

    @ParameterizedTest
    @MethodSource("exceptions")
    void requestInterceptor_failsOnlyItsExchange_asNotSent(Exception thrown) throws Exception {
        RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
            int other = peer.awaitRequest();
            peer.head(other, 0);
            int next = peer.awaitRequest();
            peer.data(other, Frame.END_STREAM, peer.path(next) + " " + peer.header(next, "x-token"));
            peer.emptyResponse(next);
            peer.stall();
        }));
        Transport transport = transport(builder -> builder.addRequestInterceptorLast((request, _, _) -> {
            request.addHeader("x-token", "t");
            if (request.getPath().equals("/failing")) {
                raise(thrown);
            }
        }));
        RecordingListener other = fixture.execute(transport, put(server.uri("/other"), "x"));
        other.awaitHead();

        TransportException failure =
                fixture.execute(transport, put(server.uri("/failing"), "x")).awaitFailure();

        fixture.execute(transport, put(server.uri("/next"), "x")).awaitBody("");
        other.awaitBody("/next t");
        assertThat(failure.requestNotSent()).isTrue();
        assertThat(failure).cause().isSameAs(thrown);
    }

    @ParameterizedTest
    @MethodSource("exceptions")
    void responseInterceptor_failsOnlyItsExchange_asSent(Exception thrown) throws Exception {
        RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
            int other = peer.awaitRequest();
            peer.head(other, 0);
            int failing = peer.awaitRequest();
            peer.awaitBody(failing);
            peer.headers(failing, 0, ":status", "200", "x-failing", "yes");
            peer.await(Frame.RST_STREAM);
            peer.data(failing, 0, "late");
            peer.trailers(failing, "grpc-status", "0");
            peer.data(other, Frame.END_STREAM, "x");
            peer.stall();
        }));
        Transport transport = transport(builder -> builder.addResponseInterceptorLast((response, _, _) -> {
            if (response.containsHeader("x-failing")) {
                raise(thrown);
            }
        }));
        RecordingListener other = fixture.execute(transport, put(server.uri("/other"), "x"));
        other.awaitHead();

        TransportException failure =
                fixture.execute(transport, put(server.uri("/failing"), "x")).awaitFailure();

        other.awaitBody("x");
        assertThat(failure.provesUnprocessed()).isFalse();
        assertThat(failure).cause().isSameAs(thrown);
    }

    private static void raise(Exception thrown) throws HttpException, IOException {
        if (thrown instanceof HttpException http) {
            throw http;
        }
        if (thrown instanceof IOException io) {
            throw io;
        }
        throw (RuntimeException) thrown;
    }

    private Transport transport(Consumer<HttpAsyncClientBuilder> customizer) {
        return fixture.closing(ApacheFixtures.transport(
                new ApacheTransportFactory().customize(customizer), options -> options.http2(Http2.PRIOR_KNOWLEDGE)));
    }
}
