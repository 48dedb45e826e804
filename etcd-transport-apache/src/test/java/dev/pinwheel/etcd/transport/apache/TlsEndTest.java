package dev.pinwheel.etcd.transport.apache;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Requests;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.server.Scripts;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that an exchange still finishes if TLS close_notify arrives just as HttpCore's read window fills up (T2.4). */
class TlsEndTest {
    private static final String BODY = "x".repeat(32 * 1024);

    private final Fixture fixture = new Fixture(new ApacheTransportFactory(), Timeouts.DEFAULT);

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void endOfBodyWithoutDemand_completes() throws Exception {
        receiveWithoutDemand("Connection: close").awaitBody(BODY);
    }

    @Test
    void truncationWithoutDemand_failsWithConnectionLost() throws Exception {
        receiveWithoutDemand("Content-Length: 100000").awaitFailure(Kind.CONNECTION_LOST);
    }

    private RecordingListener receiveWithoutDemand(String framing) throws Exception {
        ServerSocket server = fixture.closing(fixture.certificates()
                .server()
                .context()
                .getServerSocketFactory()
                .createServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        Semaphore allSent = new Semaphore(0);
        RecordingListener listener = fixture.withoutDemand().on(Signal.HEADERS, allSent::acquireUninterruptibly);
        URI uri = URI.create("https://127.0.0.1:" + server.getLocalPort() + "/");
        fixture.execute(fixture.tlsTransport(), Requests.get(uri), listener);
        Socket socket = fixture.closing(server.accept());
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) fixture.timeouts().longTimeout().toMillis());
            assertThat(socket.getInputStream().read())
                    .as("the start of the request")
                    .isPositive();
            socket.getOutputStream()
                    .write(Scripts.responseHead("200 OK", framing).getBytes(US_ASCII));
            listener.awaitHead();
            socket.getOutputStream().write(BODY.getBytes(US_ASCII));
            socket.shutdownOutput();
        } finally {
            allSent.release();
        }
        awaitEndByClient(socket);
        listener.request(Long.MAX_VALUE);
        return listener;
    }

    private static void awaitEndByClient(Socket socket) throws IOException {
        try {
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (SocketException reset) {
            // A reset also means that the client has closed the connection.
        }
    }
}
