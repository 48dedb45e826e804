package dev.pinwheel.etcd.transport.jetty;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.channels.SocketChannel;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests closing the transport before a new socket is registered with a selector (T4.6). The TCK rarely hits this race.
 */
class SocketTrackingConnectorTest {

    @Test
    void stop_closesSocketThatNoSelectorHasYet() throws Exception {
        SocketTrackingConnector connector = new SocketTrackingConnector(Optional.empty());
        connector.start();
        try (SocketChannel socket = SocketChannel.open()) {
            connector.configure(socket);

            connector.stop();

            assertThat(socket.isOpen()).isFalse();
        }
    }
}
