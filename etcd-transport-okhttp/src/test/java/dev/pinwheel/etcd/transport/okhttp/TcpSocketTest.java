package dev.pinwheel.etcd.transport.okhttp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayInputStream;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class TcpSocketTest {
    @AutoClose("shutdownNow")
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    /** An interrupt closes the channel directly, so its SO_LINGER option decides whether the server sees a reset. */
    @Test
    void unansweredWrite_enablesTheResetOnlyWhileTheConnectionIsSilent() throws Exception {
        try (TcpSocket socket = new TcpSocket(SocketChannel.open().socket(), false, null)) {
            long start = System.nanoTime();

            socket.onRequest("PUT", timer);

            await().until(() -> socket.unwrapped().getSoLinger() == 0);
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(500));

            assertThat(socket.observing(new ByteArrayInputStream(new byte[1])).readAllBytes())
                    .hasSize(1);
            await().until(() -> socket.unwrapped().getSoLinger() < 0);
        }
    }
}
