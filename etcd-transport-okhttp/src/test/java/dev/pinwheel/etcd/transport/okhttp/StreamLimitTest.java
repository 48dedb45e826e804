package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.net.Socket;
import java.time.Duration;
import okhttp3.Call;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the server's stream limit (T8.13), and connections that close before the server sends SETTINGS. */
class StreamLimitTest {
    private final Fixture fixture = OkHttpFixtures.fixture();

    @AfterEach
    void close() {
        fixture.close();
    }

    /**
     * The transport waits before reusing a cancelled stream's slot, because the server still counts the stream until
     * OkHttp has sent RST_STREAM.
     */
    @Test
    void cancelledStream_keepsItsPlaceForAWhile() throws Exception {
        Call cancelled = new OkHttpClient()
                .newCall(new Request.Builder().url("http://localhost/").build());
        StreamLimit limit = new StreamLimit();
        limit.set(1);
        try (Socket socket = new Socket()) {
            assertThat(limit.acquire(cancelled, socket)).isTrue();
            cancelled.cancel();
            long start = System.nanoTime();
            limit.release(cancelled);

            assertThat(limit.acquire(cancelled.clone(), socket)).isTrue();
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(200));
        }
    }

    /** Simulates a load balancer without backends, and a server that only speaks HTTP/1.1. */
    @ParameterizedTest
    @ValueSource(strings = {"", "HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n"})
    void connectionWithoutSettings_leavesTheRequestUnsent(String response) throws Exception {
        // T5.3
        RawServer server = fixture.plain(connection -> {
            connection.readLine();
            connection.write(response);
            if (!response.isEmpty()) {
                connection.stall();
            }
        });
        Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
        for (int i = 0; i < 5; i++) {
            TransportException failure =
                    fixture.execute(transport, put(server.uri("/"), "value=1")).awaitFailure();
            assertThat(failure.requestNotSent()).as(failure.toString()).isTrue();
        }
    }

    @Test
    void interceptorThatRepeatsRequests_usesUpNoStreams() throws Exception {
        RawServer server = fixture.closing(RawServer.plain(Http2Peer.speaking(2, peer -> {
            while (true) {
                peer.emptyResponse(peer.awaitRequest());
            }
        })));
        Transport transport = fixture.closing(new OkHttpTransportFactory()
                .customize(client -> client.addInterceptor(chain -> {
                    chain.proceed(chain.request()).close();
                    return chain.proceed(chain.request());
                }))
                .create(TransportConfig.builder()
                        .http2(Http2.PRIOR_KNOWLEDGE)
                        .connectTimeout(OkHttpFixtures.LONG_TIMEOUT)
                        .build()));
        for (int i = 0; i < 4; i++) {
            fixture.execute(
                            transport,
                            HttpRequest.builder("GET", server.uri("/")).build())
                    .awaitBody("");
        }
    }
}
