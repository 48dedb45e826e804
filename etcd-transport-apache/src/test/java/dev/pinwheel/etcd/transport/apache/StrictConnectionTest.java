package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static dev.pinwheel.etcd.tck.server.Scripts.silent;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.util.concurrent.CompletableFuture;
import org.apache.hc.core5.http.RequestNotExecutedException;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the safety checks that the transport adds to HttpCore's HTTP/1.1 connections. */
class StrictConnectionTest {
    private static final int ROUNDS = 20;

    /**
     * Simulates a race in HttpCore. A thread queues a request, then finds the connection closed and reports "not
     * executed", even though the request has already been sent.
     */
    @Test
    void sentRequest_thatHttpCoreCallsNotExecuted_isInDoubt() throws Exception {
        // T5.3
        CompletableFuture<HttpContext> sending = new CompletableFuture<>();
        ApacheTransportFactory factory = new ApacheTransportFactory()
                .customize(client -> client.addRequestInterceptorLast((_, _, context) -> sending.complete(context)));
        try (RawServer server = RawServer.plain(silent());
                Transport transport = ApacheFixtures.transport(factory, options -> options)) {
            RecordingListener listener = ApacheFixtures.execute(transport, get(server.uri("/")));
            Timeouts.DEFAULT.await(() -> server.hasSeen("/"), "the server has the request");

            requireNonNull(ApacheExchange.of(sending.join())).failed(new RequestNotExecutedException());

            assertThat(listener.awaitFailure().requestNotSent()).isFalse();
            assertThat(listener.awaitFailure().kind()).isEqualTo(Kind.CONNECTION_LOST);
        }
    }

    /** HttpCore detects a complete unsolicited response, but not a partial one. The TCK only tests complete ones. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void partOfASecondResponse_preventsReuse(boolean onCaller) throws Exception {
        // T4.5
        try (RawServer server = RawServer.plain(connection -> {
                    String path = connection.readRequest().target();
                    String surplus = ok("surplus");
                    connection.write(ok(path) + surplus.substring(0, 25));
                    connection.readRequest();
                    connection.write(surplus.substring(25));
                });
                Transport transport = ApacheFixtures.transport()) {
            for (int i = 0; i < ROUNDS; i++) {
                HttpRequest request = get(server.uri("/" + i));
                RecordingListener listener = RecordingListener.unlimited();
                if (onCaller) {
                    transport.executeOnCaller(request, listener);
                } else {
                    transport.execute(request, listener);
                }
                assertThat(listener.awaitBody()).isEqualTo("/" + i);
            }
        }
    }
}
