package dev.pinwheel.etcd.transport.jetty;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests reuse of an idle connection when the server has sent data or closed it, but Jetty has not noticed yet. */
class ConnectionInputTest {
    private SocketChannel client;
    private SocketChannel server;
    private ConnectionInput input;
    private int reads;

    @BeforeEach
    void completeResponse() throws IOException {
        try (ServerSocketChannel listening = ServerSocketChannel.open()) {
            listening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            client = SocketChannel.open(listening.getLocalAddress());
            server = listening.accept();
        }
        client.configureBlocking(false);
        input = new ConnectionInput(
                _ -> {
                    reads++;
                    return 0;
                },
                client,
                false);
        assertThat(input.complete()).isTrue();
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        server.close();
    }

    /** Waits until the client socket is readable, without reading from it. */
    private void awaitInput() throws IOException {
        try (Selector selector = Selector.open()) {
            client.register(selector, SelectionKey.OP_READ);
            assertThat(selector.select(10_000)).isEqualTo(1);
        }
    }

    @Test
    void silentConnection_carriesAnotherRequest() {
        assertThat(input.resume()).isTrue();
    }

    @Test
    void unreadBytes_preventAnotherRequest() throws IOException {
        server.write(ByteBuffer.wrap(new byte[3]));
        awaitInput();
        assertThat(input.resume()).isFalse();
    }

    @Test
    void endOfConnection_preventsAnotherRequest() throws IOException {
        server.close();
        awaitInput();
        assertThat(input.resume()).isFalse();
    }

    @Test
    void firstReadAfterResponse_isLeftOut() throws IOException {
        assertThat(input.resume()).isTrue();
        assertThat(input.fill(ByteBuffer.allocate(1))).isZero();
        assertThat(reads).isZero();
        assertThat(input.fill(ByteBuffer.allocate(1))).isZero();
        assertThat(reads).isEqualTo(1);
    }
}
