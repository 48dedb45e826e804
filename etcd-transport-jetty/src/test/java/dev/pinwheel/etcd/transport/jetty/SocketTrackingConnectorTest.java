package dev.pinwheel.etcd.transport.jetty;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.channels.SocketChannel;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Rule T4.6. The certification suite meets this moment only by chance. */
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
