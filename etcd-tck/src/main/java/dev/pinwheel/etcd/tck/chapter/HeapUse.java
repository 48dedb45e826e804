package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;
import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.server.SilentServer;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the heap used per waiting exchange. If that exceeds the limit, it subtracts the baseline for the test server
 * and plain sockets before failing.
 */
final class HeapUse {
    private static final int EXCHANGES = 300;
    private static final long MAX_BYTES = 32 * 1024;
    private static final Duration CONNECTING = Duration.ofSeconds(30);

    private HeapUse() {}

    static void assertLittlePerExchange(Fixture fixture) throws Exception {
        SilentServer server = fixture.closing(new SilentServer());
        Transport transport = fixture.transport();
        fixture.execute(transport, get(server.uri("/quick")))
                .as("a warm-up request")
                .awaitBody();
        long before = used(fixture.timeouts());
        for (int i = 0; i < EXCHANGES; i++) {
            fixture.execute(transport, get(server.uri("/silent")));
        }
        awaitAll(server, fixture.timeouts());
        long total = used(fixture.timeouts()) - before;
        if (total > MAX_BYTES * EXCHANGES) {
            total -= bareSockets(fixture);
        }
        long each = total / EXCHANGES;
        expect(
                each <= MAX_BYTES,
                "expected at most " + MAX_BYTES + " bytes of heap per waiting exchange, but measured " + each);
    }

    private static long bareSockets(Fixture fixture) throws Exception {
        SilentServer server = fixture.closing(new SilentServer());
        List<SocketChannel> sockets = new ArrayList<>();
        InetSocketAddress address = new InetSocketAddress(
                InetAddress.getLoopbackAddress(), server.uri("/").getPort());
        byte[] request = "GET /silent HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(US_ASCII);
        long before = used(fixture.timeouts());
        for (int i = 0; i < EXCHANGES; i++) {
            SocketChannel socket = SocketChannel.open(address);
            sockets.add(socket);
            socket.write(ByteBuffer.wrap(request));
        }
        awaitAll(server, fixture.timeouts());
        long taken = used(fixture.timeouts()) - before;
        for (SocketChannel socket : sockets) {
            socket.close();
        }
        return Math.max(0, taken);
    }

    private static void awaitAll(SilentServer server, Timeouts timeouts) throws InterruptedException {
        timeouts.await(
                () -> server.silent() == EXCHANGES,
                timeouts.scaled(CONNECTING),
                "the server has received all concurrent requests");
    }

    private static long used(Timeouts timeouts) throws InterruptedException {
        for (int i = 0; i < 2; i++) {
            System.gc();
            timeouts.pause(Duration.ofMillis(50));
        }
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
