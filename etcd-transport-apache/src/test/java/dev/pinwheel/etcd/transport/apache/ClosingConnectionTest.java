package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.hc.client5.http.impl.ChainElement;
import org.junit.jupiter.api.Test;

/**
 * After a TCP reset, HttpCore 5.3 drains its request queue, fails the open streams, and only then closes the session.
 * The test holds the I/O thread in the second step while another request enters the queue.
 */
class ClosingConnectionTest {
    private final CompletableFuture<Boolean> hasStream = step();
    private final CompletableFuture<Boolean> isDrained = step();
    private final CompletableFuture<Boolean> isQueued = step();

    private final ApacheTransportFactory factory = new ApacheTransportFactory().customize(client -> {
        client.addRequestInterceptorLast((request, body, context) -> {
            if (request.getPath().equals("/late")) {
                hasStream.complete(true);
                isDrained.join();
            }
        });
        client.addExecInterceptorBefore(
                ChainElement.MAIN_TRANSPORT.name(), "queued", (request, body, scope, chain, callback) -> {
                    chain.proceed(request, body, scope, callback);
                    if (request.getPath().equals("/late")) {
                        isQueued.complete(true);
                    }
                });
    });

    @Test
    void requestQueuedWhileConnectionCloses_failsAsNotSent() throws Exception {
        try (Fixture fixture = ApacheFixtures.fixture(factory)) {
            RawServer server = fixture.plain(connection -> Http2Peer.speaking(peer -> {
                        peer.head(peer.awaitRequest(), 0);
                        hasStream.join();
                        connection.reset();
                    })
                    .serve(connection));
            Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
            RecordingListener open = fixture.unlimited().on(Signal.FAILURE, () -> {
                isDrained.complete(true);
                isQueued.join();
            });
            fixture.execute(transport, put(server.uri("/open"), "x"), open).awaitHead();

            RecordingListener late = fixture.execute(transport, put(server.uri("/late"), "x"));

            assertThat(late.awaitFailure().provesUnprocessed()).isTrue();
            assertThat(isDrained).isCompleted();
        }
    }

    private static CompletableFuture<Boolean> step() {
        return new CompletableFuture<Boolean>().orTimeout(ApacheFixtures.LONG_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
