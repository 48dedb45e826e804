package dev.pinwheel.etcd.tests.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.transport.apache.ApacheTransportFactory;
import dev.pinwheel.etcd.transport.jdk.JdkTransportFactory;
import dev.pinwheel.etcd.transport.jetty.JettyTransportFactory;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The transports apply {@code DownloadWindow} to downloads, but not to watches. OkHttp has its own fixed window. */
@Tag("slow")
class TransportWindowsTest {
    private static final long MIB = 1 << 20;
    private static final int BODY_LIMIT = 2 << 20;
    private static final int RESPONSE_BYTES = 6 * BODY_LIMIT;

    static List<TransportFactory> factories() {
        return List.of(new JdkTransportFactory(), new ApacheTransportFactory(), new JettyTransportFactory());
    }

    @ParameterizedTest
    @MethodSource("factories")
    @Tag("real-time")
    void downloadOnFastLink_growsWindowWithinBodyLimit(TransportFactory factory) throws Exception {
        assertThat(largestWindow(
                        factory, uri -> HttpRequest.builder("POST", uri).body(new byte[5])))
                .isBetween(MIB + 1, (long) BODY_LIMIT);
    }

    @ParameterizedTest
    @MethodSource("factories")
    void watchOfEitherApi_keepsItsWindow(TransportFactory factory) throws Exception {
        assertThat(largestWindow(
                        factory, uri -> HttpRequest.builder("POST", uri).openBody()))
                .isEqualTo(MIB);
        assertThat(largestWindow(factory, uri -> HttpRequest.builder("GET", uri)))
                .isEqualTo(MIB);
    }

    @ParameterizedTest
    @MethodSource("factories")
    void apiWithoutDownloadWindow_isRejectedOnCreation(TransportFactory factory) throws Exception {
        Class<?> type = factory.getClass();
        URL[] classes = {type.getProtectionDomain().getCodeSource().getLocation()};
        ClassLoader olderApi = new ClassLoader(type.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.endsWith(".DownloadWindow") || name.startsWith(type.getPackageName())) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };
        try (URLClassLoader loader = new URLClassLoader(classes, olderApi)) {
            TransportFactory reloaded = loader.loadClass(type.getName())
                    .asSubclass(TransportFactory.class)
                    .getConstructor()
                    .newInstance();
            TransportConfig config =
                    TransportConfig.builder().http2(Http2.PRIOR_KNOWLEDGE).build();

            assertThatIllegalStateException()
                    .isThrownBy(() -> reloaded.create(config).close())
                    .withMessageContainingAll("etcd-api", "etcd-bom");
        }
    }

    private static long largestWindow(TransportFactory factory, Function<URI, HttpRequest.Builder> request)
            throws InterruptedException {
        AtomicLong largest = new AtomicLong();
        try (Fixture fixture = new Fixture(factory, new Timeouts(3))) {
            RawServer server = fixture.closing(RawServer.plain(Http2Peer.speaking(peer -> {
                int stream = peer.await(Frame.HEADERS).stream();
                peer.head(stream, 0);
                for (int sent = 0; sent < RESPONSE_BYTES; sent += BODY_LIMIT / 8) {
                    do {
                        peer.awaitPingAck(); // Reads the pending window updates.
                        Thread.sleep(10); // Simulates latency, because windows don't grow on a LAN.
                    } while (peer.window(stream) < BODY_LIMIT / 8);
                    largest.accumulateAndGet(peer.window(stream), Math::max);
                    peer.flood(stream, BODY_LIMIT / 8, bytes -> {});
                }
                peer.data(stream, Http2Peer.END_STREAM, "");
                peer.stall();
            })));
            Transport transport = fixture.transport(
                    options -> options.http2(Http2.PRIOR_KNOWLEDGE).bodyLimit(BODY_LIMIT));
            RecordingListener listener = RecordingListener.demanding(RESPONSE_BYTES, fixture.timeouts());

            fixture.execute(transport, request.apply(server.uri("/")).build(), listener);

            assertThat(listener.awaitBody().length()).isEqualTo(RESPONSE_BYTES);
        }
        return largest.get();
    }
}
