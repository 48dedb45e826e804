package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.transport.apache.ApacheFixtures.execute;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.spi.TlsConfig;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ServerSocketFactory;
import org.apache.hc.core5.reactor.IOReactorConfig;
import org.apache.hc.core5.util.TimeValue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the transport's back pressure. On its own, HttpClient reads up to 100 MB of a chunked body that the listener
 * has not requested.
 */
class BackPressureTest {
    private static final String SMALL_CHUNK =
            "64\r\n" + "x".repeat(100) + "\r\n"; // With small chunks, HttpClient reads furthest ahead.

    /** The assertions use these two constants to allow for data that is in the kernel's socket buffers or in flight. */
    private static final int KERNEL_FACTOR = 5;

    private static final int IN_FLIGHT = 64 * 1024;

    private static final int MAX_HELD = 128 * 1024;

    private final AtomicLong written = new AtomicLong();

    @Test
    @Tag("slow")
    void fastServer_isHeldBack_untilThereIsDemand() throws Exception { // T3.8
        assertHeldBack("Transfer-Encoding: chunked", false, 8192);
    }

    @ParameterizedTest
    @CsvSource({
        "Content-Length: 1000000000, false, 8192",
        "Connection: close, false, 8192",
        // The next row's buffer is large enough for the server to outpace the decoder.
        "Transfer-Encoding: chunked, false, 131072",
        "Content-Length: 1000000000, true, 8192",
        "Transfer-Encoding: chunked, true, 8192",
    })
    @Tag("slow")
    void fastServer_isHeldBack_inOtherSettings(String framing, boolean encrypted, int kernelBuffer) throws Exception {
        assertHeldBack(framing, encrypted, kernelBuffer);
    }

    private void assertHeldBack(String framing, boolean encrypted, int kernelBuffer) throws Exception {
        CertificateAuthority authority = CertificateAuthority.create();
        ServerSocketFactory sockets = encrypted
                ? authority
                        .serverContext(authority.issue(CertificateSpec.server()))
                        .getServerSocketFactory()
                : ServerSocketFactory.getDefault();
        TlsConfig tls = new TlsConfig(authority.clientContext(), authority.trustManager(), true);
        ApacheTransportFactory factory = new ApacheTransportFactory()
                .customize(client -> client.setIOReactorConfig(IOReactorConfig.custom()
                        .setIoThreadCount(1)
                        .setSelectInterval(TimeValue.ofMilliseconds(50))
                        .setRcvBufSize(kernelBuffer)
                        .build()));
        try (ServerSocket listening = sockets.createServerSocket(0, 10, InetAddress.getLoopbackAddress());
                Transport transport = ApacheFixtures.transport(factory, options -> options.tls(tls))) {
            Thread.ofPlatform().name("flooding-server").daemon().start(() -> flood(listening, framing, kernelBuffer));
            URI uri = URI.create((encrypted ? "https" : "http") + "://127.0.0.1:" + listening.getLocalPort() + "/");

            RecordingListener listener = execute(transport, get(uri), RecordingListener.withoutDemand());
            listener.awaitHead();
            awaitStandstill();
            assertThat(written.get()).isLessThan(MAX_HELD + IN_FLIGHT + KERNEL_FACTOR * kernelBuffer);

            for (int i = 1; i <= 100; i++) {
                int chunks = i;
                listener.request(1);
                Timeouts.DEFAULT.await(() -> chunksOf(listener) == chunks, "one more chunk");
            }
            awaitStandstill();
            assertThat(written.get() - onTheWire(listener, framing))
                    .isLessThan(MAX_HELD + IN_FLIGHT + KERNEL_FACTOR * kernelBuffer);
            assertThat(listener.body()).matches("x+");
        }
    }

    /** Returns how many bytes the delivered data took on the wire, including chunk framing. */
    private static long onTheWire(RecordingListener listener, String framing) {
        long delivered = listener.body().length();
        return framing.startsWith("Transfer") ? delivered / 100 * SMALL_CHUNK.length() : delivered;
    }

    private static long chunksOf(RecordingListener listener) {
        return listener.signals().stream().filter(Signal.DATA::equals).count();
    }

    private void awaitStandstill() {
        AtomicLong last = new AtomicLong(-1);
        await().pollInterval(Duration.ofMillis(300)).until(() -> last.getAndSet(written.get()) == written.get());
    }

    private void flood(ServerSocket listening, String framing, int kernelBuffer) {
        try (Socket socket = listening.accept()) {
            socket.setSendBufferSize(kernelBuffer);
            InputStream in = new BufferedInputStream(socket.getInputStream());
            for (int last = 0, line = 0; line != '\n' || last != '\n'; ) {
                int next = in.read();
                if (next != '\r') {
                    last = line;
                    line = next;
                }
            }
            OutputStream out = socket.getOutputStream();
            out.write(("HTTP/1.1 200 OK\r\n" + framing + "\r\n\r\n").getBytes(US_ASCII));
            byte[] wire = (framing.startsWith("Transfer") ? SMALL_CHUNK : "x".repeat(100))
                    .repeat(600)
                    .getBytes(US_ASCII);
            while (true) {
                out.write(wire);
                written.addAndGet(wire.length);
            }
        } catch (IOException over) {
            // The test is over.
        }
    }
}
