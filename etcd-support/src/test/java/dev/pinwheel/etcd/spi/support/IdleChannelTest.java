package dev.pinwheel.etcd.spi.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class IdleChannelTest {
    private static final long JUST_USED = 0;
    private static final long LONG_IDLE = Duration.ofSeconds(1).toNanos();

    private SocketChannel client;
    private SocketChannel server;

    @BeforeEach
    void connect() throws IOException {
        try (ServerSocketChannel listening = ServerSocketChannel.open()) {
            listening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            client = SocketChannel.open(listening.getLocalAddress());
            server = listening.accept();
        }
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        server.close();
    }

    /** Blocks until the next byte or EOF arrives. Reading EOF does not consume it, so a later read sees it again. */
    private int read() throws IOException {
        client.socket().setSoTimeout(10_000);
        return client.socket().getInputStream().read();
    }

    @Test
    void openAndSilent_isUsable() throws IOException {
        assertThat(IdleChannel.isUsable(client, JUST_USED)).isTrue();
        assertThat(IdleChannel.isUsable(client, LONG_IDLE)).isTrue();
        assertThat(client.isBlocking()).isTrue();
    }

    @Test
    void channelWithSelector_isCheckedAndKeepsItsMode() throws IOException {
        try (Selector selector = Selector.open()) {
            client.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            assertThat(IdleChannel.isUsable(client, JUST_USED)).isTrue();
            assertThat(IdleChannel.isUsable(client, LONG_IDLE)).isTrue();
            assertThat(client.isBlocking()).isFalse();

            server.write(ByteBuffer.wrap(new byte[3]));
            assertThat(selector.select(10_000)).isOne();
            assertThat(IdleChannel.isUsable(client, JUST_USED)).isFalse();
            assertThat(IdleChannel.isUsable(client, LONG_IDLE)).isFalse();
        }
    }

    @Test
    void unreadBytes_areFoundAtOnce() throws IOException {
        server.write(ByteBuffer.wrap(new byte[3]));
        assertThat(read()).isZero();
        assertThat(IdleChannel.needsNoCheck(client, JUST_USED)).isFalse();
        assertThat(IdleChannel.isUsable(client, JUST_USED)).isFalse();
        assertThat(IdleChannel.isUsable(client, LONG_IDLE)).isFalse();
    }

    @Test
    void endOfConnection_isFoundAfterAMillisecond() throws IOException {
        server.close();
        assertThat(read()).isEqualTo(-1);
        assertThat(IdleChannel.isUsable(client, LONG_IDLE)).isFalse();
        assertThat(IdleChannel.isUsable(client, JUST_USED)).isTrue();
    }
}
