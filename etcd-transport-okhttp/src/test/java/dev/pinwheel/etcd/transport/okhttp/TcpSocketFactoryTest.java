package dev.pinwheel.etcd.transport.okhttp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when the factory's sockets are closed (T4.6). */
class TcpSocketFactoryTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void close_closesEverySocket_andPreventsNewOnes(boolean isHttp2) throws Exception {
        // T4.6
        TcpSocketFactory sockets = new TcpSocketFactory(isHttp2);
        try (Fixture fixture = OkHttpFixtures.fixture()) {
            RawServer server = fixture.plain(ServerConnection::stall);
            Socket connected = sockets.createSocket();
            connected.connect(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), server.uri("/").getPort()));
            Socket fresh = sockets.createSocket();
            sockets.close();
            assertThat(connected.isClosed()).isTrue();
            assertThat(fresh.isClosed()).isTrue();
            fixture.timeouts().await(server.ended(), "the server sees the end");
            assertThatExceptionOfType(SocketException.class).isThrownBy(sockets::createSocket);
            sockets.close();
        }
    }

    @Test
    void interruptedWriteOnHttp2_leavesTheSharedSocketOpen() throws Exception {
        // T2.8
        try (Fixture fixture = OkHttpFixtures.fixture();
                TcpSocketFactory sockets = new TcpSocketFactory(true)) {
            RawServer server = fixture.plain(ServerConnection::stall);
            Socket shared = sockets.createSocket();
            shared.connect(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), server.uri("/").getPort()));
            Thread.currentThread().interrupt();
            shared.getOutputStream().write(1);
            assertThat(Thread.interrupted()).isTrue();
            assertThat(shared.isClosed()).isFalse();
        }
    }
}
