package dev.pinwheel.etcd.transport.jdk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Certificates;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the transport uses little direct memory. Containers often limit it to 10 MB, which a web server's 200
 * threads have to share.
 */
@Tag("slow")
class DirectMemoryTest {
    private static final int THREADS = 100;
    private static final int ATTEMPTS = 10;
    // Each caller makes several calls, because the connection's background thread may read the first response for it.
    private static final int CALLS = 3;

    @Test
    void callersOverTls_keepNoLargeBuffers() throws Exception {
        Certificates certificates = Certificates.ofAnotherAuthority();
        try (ExecutorService callers = Executors.newFixedThreadPool(THREADS); // Starts a thread for each task.
                RawServer server = RawServer.tls(
                        certificates.server().agreeingTo("h2"), Http2Peer.speaking(JdkFixtures::answerAll));
                Transport transport = new JdkTransport(
                        JdkFixtures.config().tls(certificates.client()).build())) {
            HttpRequest request = JdkFixtures.post(server).build();
            call(transport, request);
            long before = directMemory();

            for (int i = 0; i < THREADS; i++) {
                callers.submit(() -> call(transport, request)).get();
            }

            assertThat((directMemory() - before) / THREADS).isLessThan(16 * 1024);
        }
    }

    /** A load balancer without backends accepts each connection and closes it, before or after the TLS handshake. */
    @ParameterizedTest
    @ValueSource(strings = {"refused", "cleartext", "before handshake", "after handshake"})
    void failedConnectionAttempts_leaveNoDirectMemory(String outage) throws Exception {
        Certificates certificates = Certificates.ofAnotherAuthority();
        try (RawServer server = outage.equals("after handshake")
                        ? RawServer.tls(certificates.server().agreeingTo("h2"), ServerConnection::readByte)
                        : RawServer.plain(ServerConnection::readByte);
                Transport transport = new JdkTransport(
                        JdkFixtures.config().tls(certificates.client()).build())) {
            URI uri = URI.create((outage.equals("cleartext") ? "http://" : "https://") + server.authority());
            if (outage.equals("refused")) {
                server.refuse();
            }
            long growth = 0;
            for (int i = 0; i < ATTEMPTS; i++) {
                long before = directMemory();
                JdkFixtures.start(transport, HttpRequest.builder("POST", uri)).awaitFailure();
                // Measure each attempt separately, so that a garbage collection can hide only one attempt's growth.
                growth += Math.max(0, directMemory() - before);
            }

            assertThat(growth / ATTEMPTS).isLessThan(32 * 1024);
        }
    }

    private static Void call(Transport transport, HttpRequest request) throws Exception {
        for (int i = 0; i < CALLS; i++) {
            RecordingListener listener = RecordingListener.unlimited();
            transport.executeOnCaller(request, listener);
            listener.awaitBody("");
        }
        return null;
    }

    private static long directMemory() {
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
    }
}
