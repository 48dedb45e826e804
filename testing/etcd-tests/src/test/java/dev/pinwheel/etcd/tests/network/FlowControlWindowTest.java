package dev.pinwheel.etcd.tests.network;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tests.support.Transports;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the HTTP/2 flow-control window that each transport advertises for a streaming response. */
class FlowControlWindowTest {
    private static final int MIB = 1024 * 1024;

    @ParameterizedTest
    @CsvSource({"jdk, 1", "apache, 1", "jetty, 1", "okhttp, 16"})
    void withoutOption_serverSeesTheDefaultWindow(String transport, long expected) throws Exception {
        assertThat(windowSeenByServer(transport, options -> options)).isEqualTo(expected * MIB);
    }

    @ParameterizedTest
    @CsvSource({
        "jdk, 3, 3",
        "jdk, 16, 16",
        "apache, 3, 3",
        "apache, 16, 16",
        "jetty, 3, 3",
        "jetty, 16, 16",
        "okhttp, 3, 16"
    })
    void withOption_serverSeesThatWindow_exceptOnOkHttp(String transport, int window, long expected) throws Exception {
        assertThat(windowSeenByServer(transport, options -> options.flowControlWindow(window * MIB)))
                .isEqualTo(expected * MIB);
    }

    private static long windowSeenByServer(String name, UnaryOperator<TransportConfig.Builder> options)
            throws Exception {
        TransportFactory factory = Transports.named(name);
        CompletableFuture<Long> window = new CompletableFuture<>();
        try (Fixture fixture = new Fixture(factory, new Timeouts(3), false, Http2.OFF)) {
            RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
                int stream = peer.awaitRequest();
                peer.awaitPingAck(); // Also reads any WINDOW_UPDATE that follows the request.
                window.complete(peer.window(stream));
                peer.stall();
            }));
            Transport transport = fixture.transport(builder -> options.apply(builder.http2(Http2.PRIOR_KNOWLEDGE)));

            fixture.execute(
                    transport, HttpRequest.builder("GET", server.uri("/")).build(), fixture.withoutDemand());

            return window.get(30, SECONDS);
        }
    }
}
