package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests requests that start while another request is still connecting to the same server. */
class ConnectQueueTest {
    private final Fixture fixture = OkHttpFixtures.fixture();

    @AfterEach
    void close() {
        fixture.close();
    }

    private Transport transport() {
        return fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE)
                .tls(fixture.certificates().client())
                .connectTimeout(OkHttpFixtures.LONG_TIMEOUT.multipliedBy(2)));
    }

    @Test
    void exchangesAtOnce_shareOneConnection() throws Exception {
        // T8.5
        RawServer server = fixture.tls(fixture.certificates().server().agreeingTo("h2"), Http2Peer.speaking(peer -> {
            while (true) {
                peer.emptyResponse(peer.awaitRequest());
            }
        }));
        Transport transport = transport();
        List<RecordingListener> listeners = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            listeners.add(fixture.execute(transport, get(server.uri("/"))));
        }
        for (RecordingListener listener : listeners) {
            listener.awaitBody();
        }
        assertThat(server.accepted().availablePermits()).isOne();
    }

    @Test
    void cancelledConnect_letsOthersConnect() throws Exception {
        // T4.3, T4.4
        // This server never responds to the TLS handshake.
        RawServer server = fixture.plain(connection -> connection.stall());
        URI uri = URI.create("https://" + server.authority());
        Transport transport = transport();
        RecordingListener connecting = fixture.execute(transport, get(uri));
        fixture.timeouts().await(server.accepted(), "the first exchange connects");
        RecordingListener waiting = fixture.execute(transport, get(uri));
        RecordingListener cancelled = fixture.execute(transport, get(uri));
        assertThat(server.accepted().tryAcquire(300, TimeUnit.MILLISECONDS))
                .as("another one connects, too")
                .isFalse();
        cancelled.cancel();
        assertThat(cancelled.awaitFailure(Kind.CANCELLED).requestNotSent()).isTrue();
        connecting.cancel();
        // This wait is shorter than the connect timeout, so only the cancellation can unblock the next exchange.
        fixture.timeouts().await(server.accepted(), "the next exchange connects");
        assertThat(waiting.endsWithin(Duration.ZERO)).isFalse();
    }
}
