package dev.pinwheel.etcd.transport.okhttp;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Rule T8.13 with a customizer. */
class StreamLimitTest {
    private final Fixture fixture = Given.fixture();

    @AfterEach
    void close() {
        fixture.close();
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
                        .connectTimeout(Given.LONG_TIMEOUT)
                        .build()));
        for (int i = 0; i < 4; i++) {
            fixture.execute(
                            transport,
                            HttpRequest.builder("GET", server.uri("/")).build())
                    .awaitBody("");
        }
    }
}
